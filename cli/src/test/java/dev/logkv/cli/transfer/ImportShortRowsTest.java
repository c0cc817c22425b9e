package dev.logkv.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests tables whose rows omit their last fields. */
class ImportShortRowsTest {
    private static final String TABLE = "id,from,to\na,1,2\nb,\"3,5\"\nc\n";

    @TempDir Path temp;

    @Test
    void shortRows_areRefusedWithTheOption_whichFillsThem() {
        var imports = new Imports(temp);
        assertThat(imports.run(TABLE, "--key", "id").err()).contains("line 3", "--short-rows");
        assertThat(imports.run(TABLE, "--key", "id", "--short-rows").exitCode()).isZero();
        assertThat(imports.scan())
                .containsExactly(
                        "a {'id':'a','from':'1','to':'2'}",
                        "b {'id':'b','from':'3,5','to':''}",
                        "c {'id':'c','from':'','to':''}");
    }

    @Test
    void option_stillRefusesMissingKeysLongRowsAndJoinedLines() {
        var imports = new Imports(temp);
        assertThat(imports.run(TABLE, "--key", "to", "--short-rows").err())
                .contains("line 3", "empty");
        assertThat(imports.run("id,n\na,1,2\n", "--key", "id", "--short-rows").err())
                .contains("3 columns");
        assertThat(imports.run("id\tm\tn\na\t\"x\nb\t5\"\n", "--key", "id", "--short-rows").err())
                .contains("a quote joins");
    }
}
