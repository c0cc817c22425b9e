package dev.logkv.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the order of ready channels, which only epoll is known to keep. */
@EnabledOnOs(OS.LINUX)
class OrderedSelectorTest {

    @Test
    void selectedKeys_ofChannelsThatBecameReadyInTurn_areInThatOrder() throws IOException {
        var pipes = new ArrayList<Pipe>();
        try (Selector selector = OrderedSelector.PROVIDER.openSelector()) {
            for (int i = 0; i < 20; i++) {
                pipes.add(Pipe.open());
                pipes.get(i)
                        .source()
                        .configureBlocking(false)
                        .register(selector, SelectionKey.OP_READ, pipes.get(i));
            }
            assertThat(selector.selectNow()).isZero();
            Collections.shuffle(pipes, new Random(1));
            for (Pipe pipe : pipes) {
                pipe.sink().write(ByteBuffer.allocate(1));
            }

            selector.select();

            assertThat(selector.selectedKeys())
                    .extracting(SelectionKey::attachment)
                    .containsExactlyElementsOf(pipes);
            for (Pipe pipe : pipes) {
                pipe.sink().close();
                pipe.source().close();
            }
            selector.selectNow();
            assertThat(selector.keys()).isEmpty();
            assertThat(pipes).noneMatch(pipe -> pipe.source().isRegistered());
        }
    }
}
