package dev.logkv.engine.store.background;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import dev.logkv.engine.base.cache.ReadResources;
import dev.logkv.engine.base.cache.Residency;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.tree.compaction.Outcome;
import dev.logkv.engine.tree.version.Manifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the publication of durable edits after failures. */
class TableSetTest {

    /** Without a read state, every attempt to publish throws, and is thus observable. */
    @Test
    void show_afterAFailedPublicationAndAFailedEdit_stillPublishes(@TempDir Path temp)
            throws IOException {
        try (Directory directory = new DiskFileSystem().openDirectory(temp)) {
            Manifest manifest = Manifest.create(directory, new UUID(0, 1), 1);
            Residency residency =
                    Residency.open(directory, new ReadResources(Long.MAX_VALUE, 0), 0);
            TableSet tables = TableSet.open(directory, manifest, residency);
            try {
                tables.show(null, null); // nothing is pending yet
                assertThatNullPointerException()
                        .isThrownBy(() -> tables.install(Outcome.NONE, null, null));
                manifest.close();
                assertThatIllegalStateException()
                        .isThrownBy(() -> tables.install(Outcome.NONE, null, null));

                assertThatNullPointerException().isThrownBy(() -> tables.show(null, null));
            } finally {
                tables.close();
            }
        }
    }
}
