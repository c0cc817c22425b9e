package dev.logkv.server.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ProtocolFamily;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A selector that keeps ready channels in the order in which the operating system reports them,
 * which on Linux is that of arrival. The JDK's selector puts them into a hash set. A request could
 * then overtake one that was sent earlier on another connection, which clients of Redis do not
 * expect.
 */
final class OrderedSelector extends AbstractSelector {
    static final SelectorProvider PROVIDER = new Provider();

    private final Selector delegate;
    private final Set<SelectionKey> selected = new LinkedHashSet<>();

    private final Consumer<SelectionKey> collect = this::collect;
    private boolean hasRepeatedKey;

    OrderedSelector(Selector delegate) {
        super(PROVIDER);
        this.delegate = delegate;
    }

    @Override
    protected SelectionKey register(
            AbstractSelectableChannel channel, int operations, @Nullable Object attachment) {
        try {
            return channel.register(delegate, operations, attachment);
        } catch (ClosedChannelException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Set<SelectionKey> keys() {
        return delegate.keys();
    }

    @Override
    public Set<SelectionKey> selectedKeys() {
        return selected;
    }

    @Override
    public int selectNow() throws IOException {
        return mergeOperations(delegate.selectNow(collect));
    }

    @Override
    public int select(long timeoutMillis) throws IOException {
        return mergeOperations(delegate.select(collect, timeoutMillis));
    }

    @Override
    public int select() throws IOException {
        return mergeOperations(delegate.select(collect));
    }

    @Override
    public Selector wakeup() {
        delegate.wakeup();
        return this;
    }

    @Override
    protected void implCloseSelector() throws IOException {
        delegate.close();
    }

    /** Adds a ready key. First waits for memory, in case the heap filled up during the select. */
    private void collect(SelectionKey key) {
        HeapReserve.await();
        hasRepeatedKey |= !selected.add(key);
    }

    /**
     * Repairs the ready sets if a key was reported twice. On macOS, selecting with a consumer
     * reports a key once per operation, and its ready set keeps only the last. Selecting again
     * without a consumer sets all ready operations.
     */
    private int mergeOperations(int keyCount) throws IOException {
        if (hasRepeatedKey) {
            hasRepeatedKey = false;
            delegate.selectNow();
            delegate.selectedKeys().clear();
        }
        return keyCount;
    }

    /** Opens ordered selectors, and the JDK's own channels. */
    private static final class Provider extends SelectorProvider {
        @Override
        public AbstractSelector openSelector() throws IOException {
            return new OrderedSelector(Selector.open());
        }

        @Override
        public DatagramChannel openDatagramChannel() throws IOException {
            return DatagramChannel.open();
        }

        @Override
        public DatagramChannel openDatagramChannel(ProtocolFamily family) throws IOException {
            return DatagramChannel.open(family);
        }

        @Override
        public Pipe openPipe() throws IOException {
            return Pipe.open();
        }

        @Override
        public ServerSocketChannel openServerSocketChannel() throws IOException {
            return ServerSocketChannel.open();
        }

        @Override
        public SocketChannel openSocketChannel() throws IOException {
            return SocketChannel.open();
        }
    }
}
