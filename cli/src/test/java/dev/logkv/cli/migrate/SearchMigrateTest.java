package dev.logkv.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.write.SearchIndexes;
import dev.logkv.server.resp.Text;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class SearchMigrateTest {
    private static final String CREATE =
            "FT.CREATE i ON JSON PREFIX 2 a b LANGUAGE german STOPWORDS 0 SCHEMA $.t AS t TAG CASESENSITIVE $.w TEXT WEIGHT 2 NOSTEM $.v VECTOR HNSW 6 TYPE FLOAT64 DIM 2 DISTANCE_METRIC IP";

    @RegisterExtension final Servers servers = new Servers();
    @TempDir Path temp;

    @Test
    void scan_withIndexesInAnyDatabase_recreatesThem() {
        Server source = servers.logkv();
        Server target = servers.logkv();
        source.run("SELECT 2", CREATE, "JSON.SET a $ {\"t\":\"X\"}");

        assertThat(Servers.migrate(source, target).exitCode()).isZero();

        target.run("SELECT 2");
        assertThat(target.text("FT.INFO i")).isEqualTo(source.text("FT.INFO i")).contains("german");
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
        var run = new FollowRun(temp, master.address(), target);
        run.await(() -> target.text("EXISTS k").equals("1"));

        master.write("FT.DROPINDEX old", "FT.ALTER kept SCHEMA ADD n NUMERIC");

        run.assertCutsOver();
        assertThat(target.text("FT._LIST")).isEqualTo(source.text("FT._LIST"));
        assertThat(target.text("FT.SEARCH kept @n:[1,1]"))
                .isEqualTo(source.text("FT.SEARCH kept *"));
    }

    @Test
    void definition_asRedisDescribesIt_keepsWhatTheTargetMustRefuse() {
        var info =
                new Reply(
                        List.of(
                                Text.bytes("index_definition"),
                                words("key_type HASH filter @n>1 score_field __score"),
                                Text.bytes("attributes"),
                                List.of(
                                        words(
                                                "identifier v attribute v type VECTOR algorithm HNSW data_type FLOAT32 dim 2 M 16"),
                                        words("identifier g attribute p type GEO SORTABLE"))));

        assertThat(String.join(" ", SearchIndexes.definition(info)))
                .isEqualTo(
                        "FILTER @n>1 ON HASH SCHEMA v AS v VECTOR HNSW 6 TYPE FLOAT32 dim 2 M 16 g AS p GEO SORTABLE");
    }

    private static List<byte[]> words(String line) {
        return Stream.of(line.split(" ")).map(Text::bytes).toList();
    }
}
