package dev.logkv.tests.corruption;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Verification;
import dev.logkv.tests.corruption.DamagedStore.Refused;
import dev.logkv.tests.corruption.DamagedStore.Repaired;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests reads, verification and repair of a store whose table has a dictionary. */
@Tag("slow")
final class DictionaryCorruptionTest {

    // See docs/format/table.md.
    private static final int HEADER_BYTES = 64;
    private static final int COPY_HEADER_BYTES = 8;
    private static final int FOOTER_BYTES = 256;
    private static final int LOCATOR_OFFSET = 136;

    private final DamagedStore store = SmallTrees.withDictionary();
    private final String name = store.filesThat(file -> file.endsWith(".table")).firstKey();
    private final byte[] table = store.content(name);
    private final ByteBuffer numbers = ByteBuffer.wrap(table).order(ByteOrder.LITTLE_ENDIAN);
    private final int copyBytes = COPY_HEADER_BYTES + numbers.getInt(HEADER_BYTES);
    private final SplittableRandom random = new SplittableRandom(1);

    DictionaryCorruptionTest() throws IOException {
        assertThat(numbers.getLong(HEADER_BYTES + copyBytes))
                .as("the second copy")
                .isEqualTo(numbers.getLong(HEADER_BYTES));
    }

    @Test
    void bitOfTheDictionary_flipped_isReportedAndLosesNothing() throws IOException {
        for (int at : new int[] {0, copyBytes / 2, copyBytes + 5, 2 * copyBytes - 1}) {
            SortedMap<String, byte[]> files = store.with(name, flipped(HEADER_BYTES + at));

            assertThat(store.open(files)).isInstanceOf(DamagedStore.Opened.class);
            assertThat(store.verify(files).problems())
                    .map(Verification.Problem::problem)
                    .singleElement()
                    .asString()
                    .contains("dictionary");
            Repaired repaired = store.repair(files);
            assertThat(repaired.content()).isEqualTo(store.content());
            assertThat(repaired.isComplete()).isTrue();
        }
    }

    /** {@link DamagedStore#open} fails on any wrong result. */
    @Test
    void anyBit_flipped_isReportedAndGivesNoWrongResult() throws IOException {
        for (int i = 0; i < 30; i++) {
            int at = random.nextInt(table.length);
            SortedMap<String, byte[]> files = store.with(name, flipped(at));

            if (store.open(files) instanceof Refused refused) {
                assertThat(refused.reason()).hasMessageContaining(name);
            }
            assertThat(store.verify(files).problems()).as("byte %d", at).isNotEmpty();
        }
    }

    @Test
    void repair_fileCutAfterItsDataAndADictionaryCorrupt_findsAllEntries() throws IOException {
        int footer = table.length - FOOTER_BYTES;
        int locator = (int) numbers.getLong(footer + LOCATOR_OFFSET);
        for (int length : new int[] {footer, locator}) {
            byte[] cut = Arrays.copyOf(flipped(HEADER_BYTES), length);

            Repaired repaired = store.repair(store.with(name, cut));

            assertThat(repaired.content()).as("%s", repaired.report()).isEqualTo(store.content());
        }
    }

    @Test
    void repair_bothCopiesCorrupt_reportsTheLoss() throws IOException {
        byte[] zeroed = table.clone();
        Arrays.fill(zeroed, HEADER_BYTES, HEADER_BYTES + 2 * copyBytes, (byte) 0);

        Repaired repaired = store.repair(store.with(name, zeroed));

        assertThat(repaired.isComplete()).isFalse();
        assertThat(repaired.report().losses()).anyMatch(loss -> loss.operations() > 0);
    }

    private byte[] flipped(int at) {
        byte[] content = table.clone();
        content[at] ^= (byte) (1 << random.nextInt(8));
        return content;
    }
}
