package dev.logkv.engine.store.admin;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.ProgressListener;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.tree.version.StoredManifest;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the progress and the retained memory of a verification of two sorted runs. */
class TablesCheckTest {

    @AutoClose private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();

    @BeforeEach
    void writeTwoRuns() {
        Options options = Options.builder().segmentBytes(1 << 20).build();
        try (LogKV db = SimulatedStore.open(fs, options, 1, new VirtualClock()).db()) {
            for (int i = 0; i < 2_000; i++) {
                db.put(ByteBuffer.allocate(4).putInt(i).array(), new byte[100]);
            }
            db.compact();
            db.put(new byte[4], new byte[100]);
            db.flush();
        }
    }

    @Test
    void listed_twoRuns_reportsProgressInBothPasses() throws IOException {
        List<Double> fractions = new ArrayList<>();
        var findings = new Findings((done, total) -> fractions.add((double) done / total));

        check(findings);

        assertThat(fractions).isSorted().endsWith(1.0).anyMatch(part -> part > 0.7 && part < 0.8);
        assertThat(fractions.stream().filter(part -> part > 0.95)).hasSizeLessThan(10);
        assertThat(findings.result().problems()).isEmpty();
    }

    @Test
    void listed_keepsNoTable() throws IOException, IllegalAccessException {
        TablesCheck check = check(new Findings(ProgressListener.NONE));

        List<Object> kept = new ArrayList<>();
        for (Field field : TablesCheck.class.getDeclaredFields()) {
            field.setAccessible(true);
            if (field.get(check) instanceof Map<?, ?> map) {
                kept.addAll(map.values());
            }
        }
        assertThat(kept).isNotEmpty().doesNotHaveAnyElementsOfTypes(Table.class);
    }

    private TablesCheck check(Findings findings) throws IOException {
        try (Directory directory = fs.openDirectory(SimulatedStore.PATH);
                var check = new TablesCheck(directory, findings)) {
            StoredManifest manifest = requireNonNull(StoredManifest.newest(directory));
            assertThat(manifest.version().runs()).hasSize(2);
            List<Long> tables = StoreFiles.of(directory).tables();
            check.expect(manifest.version(), tables);
            check.listed(manifest, tables);
            return check;
        }
    }
}
