package dev.logkv.tests.model;

import dev.logkv.Compression;
import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.engine.table.format.Compressors;
import dev.logkv.tests.support.Seeds;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares random moves of cursors with a {@code TreeMap}; see {@link CursorHistory}. */
@Tag("slow")
@Tag("portable")
class CursorModelTest {

    private static final long SEED = 145;
    private static final int STEPS = Effort.of(400, 4_000);

    @ParameterizedTest
    @MethodSource("compressions")
    void randomMoves_amongWritesAndCompactions_equalTheModel(Compression compression) {
        Seeds.run(
                SEED + 101L * compression.id(),
                Budget.startShare(1, compressions().size()),
                seed -> CursorHistory.run(seed, compression, STEPS));
    }

    static List<Compression> compressions() {
        return Arrays.stream(Compression.values()).filter(CursorModelTest::isInstalled).toList();
    }

    private static boolean isInstalled(Compression compression) {
        try {
            var ignored = Compressors.of(compression);
            return true;
        } catch (Compressors.Missing e) {
            return false;
        }
    }
}
