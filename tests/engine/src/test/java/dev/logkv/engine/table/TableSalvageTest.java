package dev.logkv.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.format.TableProperties;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests what a repair finds in the golden table of each format version, once its end is damaged.
 */
@Tag("slow")
@Tag("portable")
class TableSalvageTest {
    private final List<Entry> entries = SmallTable.entries();
    private final List<Loss> losses = new ArrayList<>();

    @ParameterizedTest
    @EnumSource
    void footerLost_findsEveryEntry_withOrWithoutAManifest(SampleTable sample) throws IOException {
        TableFooter footer = footerOf(sample);
        byte[] cut = Arrays.copyOf(sample.bytes(), (int) footer.bounds().end());

        assertThat(salvage(cut, footer.properties())).isEqualTo(entries);
        assertThat(salvage(cut, null)).isEqualTo(entries);
        assertThat(losses).anyMatch(loss -> loss.problem().contains("may reappear"));
    }

    @ParameterizedTest
    @EnumSource
    void anyBitOfTheIndex_flipped_losesNothing(SampleTable sample) throws IOException {
        TableFooter footer = footerOf(sample);
        for (int at = (int) footer.index().offset(); at < footer.deletions().offset(); at += 3) {
            byte[] file = sample.bytes();
            file[at] ^= (byte) (1 << at % 8);

            assertThat(salvage(file, footer.properties())).as("at %s", at).isEqualTo(entries);
            assertThat(losses).isNotEmpty().allMatch(loss -> loss.operations() == 0);
        }
    }

    /** Only an index leads to the compressed blocks of version 1. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "V1_LZ4")
    void fileCut_givesTheEntriesBeforeThat_andCountsTheOthers(SampleTable sample)
            throws IOException {
        TableFooter footer = footerOf(sample);
        for (int length = TableHeader.BYTES; length < footer.bounds().end(); length += 7) {
            List<Entry> found = salvage(Arrays.copyOf(sample.bytes(), length), footer.properties());

            assertThat(found)
                    .isEqualTo(
                            length < footer.locatorOffset()
                                    ? entries.subList(0, found.size())
                                    : entries);
            assertThat(losses.stream().mapToLong(Loss::operations).sum())
                    .as("length %s", length)
                    .isEqualTo(entries.size() - found.size() + SmallTable.deletions().size());
        }
    }

    /**
     * The blocks without a descriptor are parsed, but one that fails its stored checksum is
     * dropped.
     */
    @Test
    void fileCutWithinItsDescriptors_corruptBlockBeforeThat_isLostAlone() throws IOException {
        TableFooter footer = footerOf(SampleTable.V1);
        byte[] damaged = SampleTable.V1.bytes();
        damaged[new String(damaged, StandardCharsets.ISO_8859_1).indexOf("the empty key")] ^= 1;
        List<Entry> uncut = salvage(damaged, footer.properties());
        int descriptors = (int) footer.index().offset() + 16 * footer.pieces();

        assertThat(uncut).isNotEmpty().hasSizeLessThan(entries.size());
        for (int described = 1; described < footer.pieces(); described++) {
            byte[] cut = Arrays.copyOf(damaged, descriptors + 32 * described + 7);
            assertThat(salvage(cut, footer.properties())).isEqualTo(uncut);
        }
    }

    private List<Entry> salvage(byte[] file, @Nullable TableProperties known) throws IOException {
        losses.clear();
        return TableFixture.salvage(file, SmallTable.NUMBER, known, losses);
    }

    private static TableFooter footerOf(SampleTable sample) {
        return TableFixture.open(sample.bytes(), SmallTable.NUMBER, Arena.ofAuto()).footer();
    }
}
