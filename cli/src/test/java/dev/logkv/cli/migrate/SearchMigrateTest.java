package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.write.IndexDescription;
import dev.logkv.server.resp.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("portable")
class SearchMigrateTest {
    private static final String CREATE =
            "FT.CREATE i ON JSON PREFIX 2 a b LANGUAGE german STOPWORDS 0 SCHEMA $.t AS t TAG CASESENSITIVE $.w TEXT WEIGHT 2 NOSTEM PHONETIC dm:fr $.v VECTOR HNSW 6 TYPE FLOAT64 DIM 2 DISTANCE_METRIC IP";

    @RegisterExtension final Servers servers = new Servers();
    @TempDir Path temp;

    @Test
    void scan_withIndexesInAnyDatabase_recreatesThem() {
        Server source = servers.logkv();
        Server target = servers.logkv();
        source.run("SELECT 2", CREATE, "FT.ALIASADD live i", "JSON.SET a $ {\"t\":\"X\"}");

        assertThat(Servers.migrate(source, target).exitCode()).isZero();

        target.run("SELECT 2");
        assertThat(target.text("FT.INFO live"))
                .isEqualTo(source.text("FT.INFO i"))
                .contains("german", "PHONETIC");
    }

    @Test
    void scan_toATargetWithoutSearch_namesTheIndex() {
        Server source = servers.logkv();
        source.run(CREATE, "SET k v");

        Cli.Result result = Servers.migrate(source, servers.logkvWithoutScriptsOrJson());

        assertThat(result.exitCode()).isOne();
        assertThat(result.err()).contains("the search index 'i'");
    }

    @Test
    void copy_ofAnIndexThatIsDroppedMeanwhile_omitsIt() throws Exception {
        Server source = servers.logkv();
        Server target = servers.logkv();
        MockMaster master = servers.keep(new MockMaster(source));
        master.write("FT.CREATE old SCHEMA t TAG", "HSET k n 1");
        Runnable drop = () -> master.write("FT.DROPINDEX old");
        Proxy proxy = servers.keep(new Proxy(master.address().port, "FT.INFO", drop, false));
        var run = new FollowRun(temp, new Server(proxy.port()), target);
        run.await(() -> target.text("EXISTS k").equals("1"));

        run.assertCutsOver();

        assertThat(target.text("FT._LIST")).isEqualTo("[]");
    }

    @Test
    void follow_whileIndexesChange_endsWithThoseOfTheSource() throws Exception {
        Server source = servers.logkv();
        Server target = servers.logkv();
        MockMaster master = servers.keep(new MockMaster(source));
        master.write("FT.CREATE old SCHEMA t TAG", "FT.CREATE kept SCHEMA t TAG", "HSET k n 1");
        master.write("FT.ALIASADD live old", "FT.ALIASADD gone kept");
        var run = new FollowRun(temp, master.address(), target);
        run.await(() -> target.text("EXISTS k").equals("1"));

        master.writeAs("FT.ALIASUPDATE live kept", "_FT.ALIASUPDATE live kept");
        master.writeAs("FT.ALIASDEL gone", "_FT._ALIASDELIFX gone");
        master.write("FT.DROPINDEX old", "FT.ALTER kept SCHEMA ADD n NUMERIC");

        run.assertCutsOver();
        assertThat(target.text("FT._LIST")).isEqualTo(source.text("FT._LIST"));
        assertThat(target.text("FT.ALIASLIST kept")).isEqualTo("[live]");
        assertThat(target.text("FT.SEARCH kept @n:[1,1]"))
                .isEqualTo(source.text("FT.SEARCH kept *"));
    }

    @Test
    void scan_withSynonymsOrAnotherDialect_failsUnlessThatIsAccepted() throws Exception {
        Server source =
                servers.logkv().run(CREATE, "SET k v", "CONFIG SET search-default-dialect 2");
        MockMaster master = servers.keep(new MockMaster(source));
        master.answer("FT.SYNDUMP i", List.of("sofa", List.of("1")));

        Cli.Result result = Servers.migrate(master.address(), servers.logkv());

        assertThat(result.err()).contains("'i' has synonyms", "search-default-dialect 2");
        assertThat(result.exitCode()).isOne();
        Servers.assertMigrates(
                master.address(),
                servers.logkv().run("CONFIG SET search-default-dialect 2"),
                "--accept-refused=ft.synupdate");
    }

    @Test
    void description_ofRedis_keepsWhatTheTargetMustRefuse() {
        Reply info =
                info(
                        "key_type HASH filter @n>1 score_field __score",
                        words(
                                "identifier v attribute v type VECTOR algorithm HNSW data_type FLOAT32 dim 2 distance_metric L2 M 16"),
                        words("identifier g attribute p type GEOSHAPE SORTABLE"));

        assertThat(String.join(" ", describe(info).words()))
                .isEqualTo(
                        "FILTER @n>1 ON HASH SCHEMA v AS v VECTOR HNSW 8 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2 M 16 g AS p GEOSHAPE SORTABLE");
    }

    @Test
    void scan_ofRedisWhosePlanHasASound_makesTheFieldPhonetic() throws Exception {
        Server source =
                servers.logkv().run("FT.CREATE i SCHEMA a TEXT b TEXT", "HSET k a Jon b Jon");
        MockMaster master = servers.keep(new MockMaster(source));
        master.answer("FT.EXPLAIN i @a:john", "@a:UNION {\n  @a:john\n  @a:<JN(expanded)\n}\n");
        Server target = servers.logkv();

        Servers.assertMigrates(master.address(), target);

        assertThat(target.text("FT.SEARCH i @a:john NOCONTENT")).isEqualTo("[1, k]");
        assertThat(target.text("FT.SEARCH i @b:john NOCONTENT")).isEqualTo("[0]");
    }

    @Test
    void descriptions_ofOneIndexByRedisAndValkey_match() {
        var algorithm =
                new ArrayList<Object>(
                        words(
                                "capacity 9 dimensions 2 distance_metric L2 size 1 data_type FLOAT32 algorithm"));
        algorithm.add(words("name HNSW m 16 ef_construction 200"));
        var vector =
                new ArrayList<Object>(
                        words("identifier v attribute v user_indexed_memory 8 type VECTOR index"));
        vector.add(algorithm);
        Reply valkey =
                info(
                        "key_type HASH default_score 1 language english",
                        vector,
                        words("identifier w attribute w type TEXT WITH_SUFFIX_TRIE 0 NO_STEM 1"),
                        words(
                                "identifier t attribute t type TAG SEPARATOR 1 CASESENSITIVE 0 size 1"));
        Reply redis =
                info(
                        "key_type HASH default_score 1.0 indexes_all false",
                        words("identifier t attribute t type TAG SEPARATOR 1"),
                        words("identifier w attribute w type TEXT WEIGHT 1 NOSTEM"),
                        words(
                                "identifier v attribute v type VECTOR algorithm HNSW data_type FLOAT32 dim 2 distance_metric L2 M 4"));

        assertThat(Stream.of(redis, info("key_type HASH", vector)).map(SearchMigrateTest::describe))
                .map(describe(valkey)::matches)
                .containsExactly(true, false);
    }

    private static Reply info(String definition, List<?>... fields) {
        return new Reply(
                List.of(
                        Text.bytes("index_definition"),
                        words(definition),
                        Text.bytes("attributes"),
                        List.of(fields)));
    }

    private static IndexDescription describe(Reply info) {
        return IndexDescription.of(info, _ -> false);
    }

    private static List<byte[]> words(String line) {
        return Stream.of(line.split(" ")).map(Text::bytes).toList();
    }
}
