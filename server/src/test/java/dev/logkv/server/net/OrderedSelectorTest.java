package dev.logkv.server.net;

import static java.nio.channels.SelectionKey.OP_READ;
import static java.nio.channels.SelectionKey.OP_WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the order of ready channels, and their ready operations. */
class OrderedSelectorTest {

    @Test
    @EnabledOnOs(OS.LINUX) // only epoll is known to keep the order
    void selectedKeys_ofChannelsThatBecameReadyInTurn_areInThatOrder() throws IOException {
        var pipes = new ArrayList<Pipe>();
        try (Selector selector = OrderedSelector.PROVIDER.openSelector()) {
            for (int i = 0; i < 20; i++) {
                pipes.add(Pipe.open());
                pipes.get(i)
                        .source()
                        .configureBlocking(false)
                        .register(selector, OP_READ, pipes.get(i));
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

    @Test
    void select_systemReportsEachOperationApart_keyHasBoth() throws IOException {
        var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (Selector real = Selector.open();
                var selector = new OrderedSelector(new OncePerOperation(real));
                var listener = ServerSocketChannel.open().bind(loopback);
                var client = SocketChannel.open(listener.getLocalAddress());
                var accepted = listener.accept()) {
            SelectionKey key = accepted.configureBlocking(false).register(real, OP_READ);
            client.write(ByteBuffer.allocate(1));
            real.select(_ -> {});
            key.interestOps(OP_READ | OP_WRITE);

            for (int poll = 0; poll < 2; poll++) {
                selector.selectNow();

                assertThat(selector.selectedKeys()).containsExactly(key);
                assertThat(key.readyOps()).isEqualTo(OP_READ | OP_WRITE);
                assertThat(real.selectedKeys()).isEmpty();
                selector.selectedKeys().clear();
            }
        }
    }

    /**
     * Calls a consumer once for each ready operation of its only key, as kqueue's selector does.
     */
    private static final class OncePerOperation extends Selector {
        private final Selector real;

        OncePerOperation(Selector real) {
            this.real = real;
        }

        @Override
        public int selectNow(Consumer<SelectionKey> action) throws IOException {
            SelectionKey key = real.keys().iterator().next();
            int interest = key.interestOps();
            for (int operation : new int[] {OP_READ, OP_WRITE}) {
                key.interestOps(interest & operation);
                real.selectNow(action);
            }
            key.interestOps(interest);
            return 1;
        }

        @Override
        public int selectNow() throws IOException {
            return real.selectNow();
        }

        @Override
        public int select(long timeoutMillis) throws IOException {
            return real.select(timeoutMillis);
        }

        @Override
        public int select() throws IOException {
            return real.select();
        }

        @Override
        public Set<SelectionKey> keys() {
            return real.keys();
        }

        @Override
        public Set<SelectionKey> selectedKeys() {
            return real.selectedKeys();
        }

        @Override
        public Selector wakeup() {
            return real.wakeup();
        }

        @Override
        public SelectorProvider provider() {
            return real.provider();
        }

        @Override
        public boolean isOpen() {
            return real.isOpen();
        }

        @Override
        public void close() throws IOException {
            real.close();
        }
    }
}
