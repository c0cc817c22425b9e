package dev.logkv.cli.migrate.follow;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the queue of changed keys beyond its memory. */
class ChangedKeysTest {
    @Test
    void drain_whileKeysAreAddedAgain_visitsEachOncePerPass() throws IOException {
        List<KeyName> keys =
                IntStream.range(0, 1200).mapToObj(i -> new KeyName(i, new byte[i % 50])).toList();
        try (var changed = new ChangedKeys(1000)) {
            keys.forEach(changed::add);
            for (int pass = 0; pass < 2; pass++) {
                List<KeyName> visited = new ArrayList<>();
                changed.drain(batch -> {
                    visited.addAll(batch);
                    batch.forEach(changed::add);
                });
                assertThat(visited).isEqualTo(keys);
            }
        }
    }
}
