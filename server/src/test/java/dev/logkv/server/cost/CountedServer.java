package dev.logkv.server.cost;

import dev.logkv.server.PortlessServer;
import dev.logkv.server.lane.LocalBackend;
import dev.logkv.testkit.Reply;
import dev.logkv.testkit.RespClient;
import java.util.List;
import java.util.stream.Stream;

/**
 * A server with one connection, which counts the work for a pipeline. The whole request path runs,
 * from the parser to the commit and the reply, but without sockets and timers.
 */
final class CountedServer implements AutoCloseable {

    /** The replies to a pipeline, and the work for all of them. */
    record Result(List<Reply> replies, long appendedBytes, long entriesRead, long threads) {}

    private final RevertibleStore store;
    private final ReadCounter reads = new ReadCounter();
    private final PortlessServer server;
    private final RespClient client;

    CountedServer(RevertibleStore store, long memoryBytes) {
        this.store = store;
        var loop = new ManualLoop();
        var backend = new LocalBackend(reads.viewOf(store.store()), store);
        server = new PortlessServer(backend, loop, memoryBytes);
        SeededCommands.declare(server.commands());
        server.commands().enableJson();
        server.start();
        client = new RespClient(new LateReader(loop, server::connect));
    }

    /** Runs a pipeline that prepares data, and fails if a reply is an error. */
    List<Reply> prepare(List<List<String>> requests) {
        List<Reply> replies = run(requests);
        for (int i = 0; i < replies.size(); i++) {
            if (replies.get(i).isError()) {
                throw new AssertionError(requests.get(i).getFirst() + ": " + replies.get(i));
            }
        }
        return replies;
    }

    /** Runs a pipeline, whose replies are {@linkplain LateReader read late}. */
    Result count(List<List<String>> requests) {
        client.call("EXISTS", "absent"); // a server's first command reads some state once
        long appendedBefore = store.appendedBytes();
        long readBefore = reads.entries();
        try (var threads = new ThreadCounter()) {
            List<Reply> replies = run(requests);
            return new Result(
                    replies,
                    store.appendedBytes() - appendedBefore,
                    reads.entries() - readBefore,
                    threads.threads());
        }
    }

    @Override
    public void close() {
        server.close();
    }

    private List<Reply> run(List<List<String>> requests) {
        for (List<String> request : requests) {
            Object[] words = request.toArray();
            words[0] = SeededCommands.nameOf(request.getFirst());
            client.send(words);
        }
        return Stream.generate(client::readReply).limit(requests.size()).toList();
    }
}
