"""RedisVL's ordinary calls. Usage: PORT=... python3 -m pytest test_calls.py"""

import os
from collections.abc import Iterator
from typing import Any

import numpy as np
import pytest
from redis import Redis
from redis.commands.search.aggregation import AggregateRequest
from redis.commands.search.reducers import count
from redisvl.extensions.cache.llm import SemanticCache
from redisvl.extensions.message_history import SemanticMessageHistory
from redisvl.extensions.router import Route, SemanticRouter
from redisvl.index import SearchIndex
from redisvl.query import (
    AggregateHybridQuery,
    CountQuery,
    FilterQuery,
    MultiVectorQuery,
    TextQuery,
    Vector,
    VectorQuery,
    VectorRangeQuery,
)
from redisvl.query.filter import Geo, GeoRadius, Num, Tag, Text
from redisvl.utils.vectorize import CustomVectorizer

URL = f"redis://127.0.0.1:{os.environ['PORT']}"
TOPICS = ["tea", "rail", "snow"]
SHOPS: list[dict[str, Any]] = [
    {"id": "a", "kind": "tea-room", "age": 3, "title": "green tea", "text": "leaves and cakes", "at": "10.75,59.91"},
    {"id": "b", "kind": "station", "age": 90, "title": "rail", "text": "trains and green tea", "at": "12.5,41.9"},
    {"id": "c", "age": 20, "title": "snow", "text": "skis for running", "at": "10.7,59.98"},
]


def embed(text: str, **_: object) -> list[float]:
    return [float(topic in text) + 0.01 for topic in TOPICS]


@pytest.fixture(autouse=True)
def client() -> Iterator[Redis]:
    with Redis.from_url(URL) as connection:
        connection.flushall()
        yield connection


@pytest.fixture(params=["hash", "json"])
def index(request: pytest.FixtureRequest, client: Redis) -> SearchIndex:
    vectors = [
        {"name": name, "type": "vector", "attrs": {"dims": 3, "algorithm": algorithm, "distance_metric": "cosine"}}
        for name, algorithm in (("v", "hnsw"), ("w", "flat"))
    ]
    fields = [
        {"name": "kind", "type": "tag", "attrs": {"index_missing": True, "sortable": True}},
        {"name": "age", "type": "numeric", "attrs": {"sortable": True}},
        {"name": "title", "type": "text"},
        {"name": "text", "type": "text"},
        {"name": "at", "type": "geo"},
    ]
    schema = {"index": {"name": "shops", "prefix": "shop", "storage_type": request.param}, "fields": fields + vectors}
    created = SearchIndex.from_dict(schema, redis_client=client)
    created.create()
    for shop in SHOPS:
        vector = embed(shop["title"])
        stored = vector if request.param == "json" else np.array(vector, np.float32).tobytes()
        created.load([{**shop, "v": stored, "w": stored}], id_field="id")
    return created


def ids(results: list[dict[str, Any]]) -> str:
    return "".join(result["id"][-1] for result in results)


@pytest.mark.parametrize(
    ("expression", "expected"),
    [
        (Tag("kind") == "tea-room", "a"),
        (Tag("kind") != ["station", "other"], "ac"),
        (Tag("kind") % "*room", "a"),
        (Tag("kind").is_missing(), "c"),
        ((Num("age") > 3) & (Num("age") <= 90), "cb"),
        (Num("age").between(3, 20) | (Text("title") == "rail"), "acb"),
        (Text("text") % "tra*|*unni*", "cb"),
        (Text("text") % "%%kakes%%", "a"),
        (Text("text") != "green tea", "ac"),
        (Geo("at") == GeoRadius(10.7, 59.9, 20, "km"), "ac"),
        (Geo("at") != GeoRadius(10.7, 59.9, 5, "km"), "cb"),
    ],
)
def test_filters(index: SearchIndex, expression: Any, expected: str) -> None:
    assert ids(index.query(FilterQuery(expression, sort_by="age"))) == expected
    assert index.query(CountQuery(expression)) == len(expected)
    assert sorted(ids(index.query(VectorQuery(embed("tea"), "v", filter_expression=expression)))) == sorted(expected)


def test_vectors(index: SearchIndex) -> None:
    nearest = index.query(VectorQuery(embed("rail"), "v", ["age"], num_results=1, ef_runtime=20))
    assert [(hit["age"], round(float(hit["vector_distance"]), 3)) for hit in nearest] == [("90", 0)]
    assert ids(index.query(VectorRangeQuery(embed("snow"), "w", distance_threshold=0.1, epsilon=0.1))) == "c"
    assert [len(page) for page in index.paginate(FilterQuery(sort_by="age"), 2)] == [2, 1]
    assert [ids(hits) for hits in index.batch_query([VectorQuery(embed("tea"), "v", num_results=1)] * 2)] == ["a", "a"]


def test_text_with_weights(index: SearchIndex) -> None:
    assert ids(index.query(TextQuery("green tea", {"title": 5.0, "text": 1.0}, stopwords=None))) == "ab"
    assert ids(index.query(TextQuery("green tea", {"title": 1.0, "text": 5.0}, stopwords=None))) == "ba"
    assert ids(index.query(TextQuery("cakes skis", "text", text_weights={"skis": 9}, stopwords=None))) == "ca"


@pytest.mark.parametrize("scorer", ["BM25STD", "BM25", "TFIDF"])
def test_hybrid(index: SearchIndex, scorer: str) -> None:
    query = AggregateHybridQuery(
        "trains", "text", embed("tea rail"), "v", scorer, Num("age") > 1, return_fields=["age"], stopwords=None
    )
    assert [hit["age"] for hit in index.query(query)] == ["90", "3", "20"]


def test_several_vectors(index: SearchIndex) -> None:
    vectors = [Vector(vector=embed("tea"), field_name="v"), Vector(vector=embed("snow"), field_name="w", weight=3)]
    assert [hit["age"] for hit in index.query(MultiVectorQuery(vectors, ["age"]))] == ["20", "3", "90"]


def test_aggregation_and_upkeep(index: SearchIndex, client: Redis) -> None:
    assert index.aggregate(AggregateRequest("*").group_by([], count().alias("all"))).rows == [[b"all", b"3"]]
    assert set(SearchIndex.from_existing("shops", redis_client=client).schema.fields) == set(index.schema.fields)
    assert index.listall() == ["shops"]
    assert index.clear() == 3
    assert int(index.info()["num_docs"]) == 0
    index.delete()
    assert not index.exists()


def test_cache() -> None:
    for _ in range(2):  # the second one finds the index, and compares its schema
        cache = SemanticCache(
            vectorizer=CustomVectorizer(embed), redis_url=URL, ttl=60, filterable_fields=[{"name": "u", "type": "tag"}]
        )
    cache.store("which tea?", "oolong", filters={"u": "ada"})
    assert [hit["response"] for hit in cache.check("tea, please", filter_expression=Tag("u") == "ada")] == ["oolong"]
    assert cache.check("rail") == []


def test_history() -> None:
    history = SemanticMessageHistory("chat", vectorizer=CustomVectorizer(embed), redis_url=URL)
    history.add_messages([{"role": "user", "content": topic} for topic in TOPICS])
    assert history.get_recent(top_k=2, as_text=True) == ["rail", "snow"]
    assert history.get_relevant("some tea", as_text=True) == ["tea"]


def test_router() -> None:
    routes = [Route(name=topic, references=[topic, "more " + topic]) for topic in TOPICS]
    router = SemanticRouter(name="topics", routes=routes, vectorizer=CustomVectorizer(embed), redis_url=URL)
    assert router("by rail").name == "rail"
    assert {match.name for match in router.route_many("tea in the snow", max_k=3)} == {"tea", "snow"}
