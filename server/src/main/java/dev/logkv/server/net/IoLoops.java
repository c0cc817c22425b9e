package dev.logkv.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The event loops of the I/O threads. A new connection goes to the first loop that has fewer than
 * {@link #FEW_CONNECTIONS} connections, or else to the loop with the fewest.
 *
 * <p>A few connections thus share one poll and one hand-off, and their requests keep {@linkplain
 * OrderedSelector their order of arrival}, which would be lost across threads.
 */
final class IoLoops extends EventLoops.Group {

    /** A loop takes this many connections before the next one is used. */
    static final int FEW_CONNECTIONS = 8;

    private record Member(EventLoop loop, AtomicInteger connections) {
        int load() {
            return Math.max(connections.get() + 1, FEW_CONNECTIONS);
        }
    }

    private final List<Member> members = new ArrayList<>();

    IoLoops(int threads) {
        super(threads, "logkv-io");
        forEach(loop -> members.add(new Member((EventLoop) loop, new AtomicInteger())));
    }

    @Override
    public ChannelFuture register(Channel channel) {
        Member chosen = Collections.min(members, Comparator.comparingInt(Member::load));
        chosen.connections().incrementAndGet();
        channel.closeFuture().addListener(_ -> chosen.connections().decrementAndGet());
        return chosen.loop().register(channel);
    }
}
