package dev.logkv.server.search;

import dev.logkv.server.command.Call;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Index;
import dev.logkv.server.search.index.IndexStore;
import dev.logkv.server.search.index.Kind;
import dev.logkv.server.search.index.Schema;
import dev.logkv.server.search.index.Totals;
import dev.logkv.server.search.index.VectorSpace;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The reply of {@code FT.INFO}. */
final class IndexInfo {
    /**
     * The statistics of Redis's memory, which are 0 here. Some clients read the reply by position,
     * so they keep their places.
     */
    private static final List<String> UNKNOWN =
            List.of(
                    "num_terms num_records inverted_sz_mb vector_index_sz_mb total_inverted_index_blocks offset_vectors_sz_mb doc_table_size_mb sortable_values_size_mb key_table_size_mb records_per_doc_avg bytes_per_record_avg offsets_per_term_avg offset_bits_per_record_avg"
                            .split(" "));

    private IndexInfo() {}

    static void write(Call call, Index index, Cursors cursors) {
        Schema schema = index.schema();
        var store = new IndexStore(call.keyspace(), index);
        Totals totals = store.totals();
        var definition = new LinkedHashMap<String, Object>();
        definition.put("key_type", schema.type().name());
        definition.put("prefixes", schema.prefixes());
        // As in Redis, the default is left out. Some clients compare this with their own
        // definition.
        if (!schema.language().equals("english")) {
            definition.put("default_language", schema.language());
        }
        definition.put("default_score", schema.score());
        IndexStore.Failure failure = store.lastFailure();
        var errors = new LinkedHashMap<String, Object>();
        errors.put("indexing failures", totals.failures());
        errors.put("last indexing error", failure == null ? "N/A" : failure.reason());
        errors.put("last indexing error key", failure == null ? "N/A" : failure.key());

        var info = new LinkedHashMap<String, Object>();
        info.put("index_name", index.definition().name());
        info.put("index_options", List.of());
        info.put("index_definition", definition);
        info.put(
                "attributes",
                schema.fields().stream()
                        .map(field -> attribute(field, call.reply().isResp3()))
                        .toList());
        info.put("num_docs", totals.documents());
        info.put("max_doc_id", totals.lastNumber());
        UNKNOWN.forEach(name -> info.put(name, 0L));
        info.put("hash_indexing_failures", totals.failures());
        info.put("indexing", index.definition().isBuilt() ? 0L : 1L);
        info.put("percent_indexed", index.progress(call.keyspace()));
        info.put("gc_stats", Map.of());
        info.put(
                "cursor_stats",
                new TreeMap<>(
                        Map.of(
                                "index_capacity",
                                (long) Cursors.PER_INDEX_MAX,
                                "index_total",
                                cursors.count(index.definition().id(), call.now()))));
        if (!schema.hasDefaultStopWords()) {
            info.put("stopwords_list", schema.stopWords().stream().sorted().toList());
        }
        info.put("Index Errors", errors);
        write(call.reply(), info);
    }

    /** Describes a field. In RESP2, its options follow its properties in one array. */
    private static Object attribute(Field field, boolean isResp3) {
        var properties = new LinkedHashMap<String, Object>();
        properties.put("identifier", field.identifier());
        properties.put("attribute", field.name());
        properties.put("type", Kind.nameOf(field.kind().getClass()));
        switch (field.kind()) {
            case VectorSpace space -> {
                properties.put("algorithm", space.algorithm());
                properties.put("data_type", space.isDouble() ? "FLOAT64" : "FLOAT32");
                properties.put("dim", (long) space.dimensions());
                properties.put("distance_metric", space.metric().name());
            }
            case Kind.Text(double weight) -> properties.put("WEIGHT", weight);
            case Kind.Tag(String separator) -> properties.put("SEPARATOR", separator);
            case Kind.Numeric _, Kind.Geo _ -> {}
        }
        List<String> options = field.options().stream().map(Field.Option::name).toList();
        if (isResp3) {
            properties.put("flags", options);
            return properties;
        }
        var flat = new ArrayList<Object>();
        properties.forEach((name, value) -> flat.addAll(List.of(name, value)));
        flat.addAll(options);
        return flat;
    }

    private static void write(ReplyBuffer reply, Object value) {
        switch (value) {
            case Long count -> reply.integer(count);
            case Double number -> reply.real(number);
            case List<?> list -> {
                reply.array(list.size());
                list.forEach(element -> write(reply, element));
            }
            case Map<?, ?> map -> {
                reply.map(map.size());
                map.forEach((name, element) -> {
                    write(reply, name);
                    write(reply, element);
                });
            }
            default -> reply.bulk(value.toString());
        }
    }
}
