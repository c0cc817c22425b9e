package dev.logkv.benchmarks.application;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the application at a small size. RocksDB is only among the peers. */
@Tag("slow")
class ChainNodeTest {

    @Test
    void checkAll_passesAfterARun_andFindsAChangedValue(@TempDir Path directory) {
        var node = new ChainNode(20);
        try (Storage storage = LogKVStorage.KIND.open(directory)) {
            node.run(storage);
            node.checkAll(storage);

            storage.commit(List.of(new Contents(Column.BODIES, 20).put(7, 1)));

            assertThatIllegalStateException()
                    .isThrownBy(() -> node.checkAll(storage))
                    .withMessage("wrong value at entry 7 of BODIES");
        }
    }
}
