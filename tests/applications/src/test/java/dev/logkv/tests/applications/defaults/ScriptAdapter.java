package dev.logkv.tests.applications.defaults;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A library of another language, in a child process. Its arguments are the topology, the master's
 * name and the ports. A request is a line with a method of {@link Client} and its arguments, and
 * the process prints these lines:
 *
 * <pre>
 * ok [WORD]...
 * error TEXT
 * message SUBSCRIPTION CHANNEL MESSAGE
 * </pre>
 */
final class ScriptAdapter implements Client {
    /** Far longer than any request should take, also on a busy machine. */
    private static final long TIMEOUT_SECONDS = 60;

    private final List<BiConsumer<String, String>> listeners = new CopyOnWriteArrayList<>();
    private final Process process;
    private volatile CompletableFuture<List<String>> reply = new CompletableFuture<>();

    ScriptAdapter(String interpreter, Path script, Deployment deployment, Path logs) {
        var command = new ArrayList<>(List.of(interpreter, script.toString()));
        command.addAll(List.of(deployment.topology().name(), Deployment.MASTER_NAME));
        deployment.ports().forEach(port -> command.add(port.toString()));
        var log = ProcessBuilder.Redirect.appendTo(logs.resolve(interpreter + ".log").toFile());
        try {
            process = new ProcessBuilder(command).redirectError(log).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.ofPlatform().daemon().name(interpreter).start(this::readOutput);
    }

    @Override
    public void set(String key, String value) {
        call("set", key, value);
    }

    @Override
    public void setExpiring(String key, int millis) {
        call("setExpiring", key, millis);
    }

    @Override
    public String get(String key) {
        return call("get", key).stream().findFirst().orElse(null);
    }

    @Override
    public List<String> keys(String pattern) {
        return call("keys", pattern);
    }

    @Override
    public List<String> scan(String pattern) {
        return call("scan", pattern);
    }

    @Override
    public long countKeys() {
        return numbers(call("countKeys")).getFirst();
    }

    @Override
    public long deleteByPattern(String pattern) {
        return numbers(call("deleteByPattern", pattern)).getFirst();
    }

    @Override
    public boolean tryLock(String name, int owner) {
        return numbers(call("tryLock", name, owner)).getFirst() == 1;
    }

    @Override
    public void unlock(String name, int owner) {
        call("unlock", name, owner);
    }

    @Override
    public boolean compareAndDelete(String key, String expected) {
        return numbers(call("compareAndDelete", key, expected)).getFirst() == 1;
    }

    @Override
    public List<Long> incrementInTransaction(List<String> counters) {
        return numbers(call("incrementInTransaction", counters.toArray()));
    }

    @Override
    public List<Long> incrementInPipeline(List<String> counters) {
        return numbers(call("incrementInPipeline", counters.toArray()));
    }

    @Override
    public void push(String list, List<String> elements) {
        call("push", list, String.join(" ", elements));
    }

    @Override
    public List<String> range(String list) {
        return call("range", list);
    }

    @Override
    public void publish(String channel, String message) {
        call("publish", channel, message);
    }

    @Override
    public void subscribe(String channel, BiConsumer<String, String> listener) {
        call("subscribe", register(listener), channel);
    }

    @Override
    public void subscribeToPattern(String pattern, BiConsumer<String, String> listener) {
        call("subscribeToPattern", register(listener), pattern);
    }

    @Override
    public void onExpiry(Consumer<String> listener) {
        call("onExpiry", register((_, key) -> listener.accept(key)));
    }

    @Override
    public void close() {
        List<ProcessHandle> subscribers = process.descendants().toList();
        process.toHandle().destroyForcibly();
        subscribers.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }

    private int register(BiConsumer<String, String> listener) {
        listeners.add(listener);
        return listeners.size() - 1;
    }

    private List<String> call(String method, Object... arguments) {
        reply = new CompletableFuture<>();
        Writer input = process.outputWriter(UTF_8);
        try {
            input.write(method);
            for (Object argument : arguments) {
                input.write(" " + argument);
            }
            input.write('\n');
            input.flush();
        } catch (IOException e) {
            throw new IllegalStateException("the script has exited; see its log", e);
        }
        return reply.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }

    private void readOutput() {
        try (Stream<String> lines = process.inputReader(UTF_8).lines()) {
            lines.forEach(this::receive);
        } finally {
            reply.completeExceptionally(
                    new IllegalStateException("the script has exited; see its log"));
        }
    }

    private void receive(String line) {
        List<String> words = List.of(line.split(" ", -1));
        switch (words.getFirst()) {
            case "ok" -> reply.complete(words.subList(1, words.size()));
            case "message" ->
                    listeners
                            .get(Integer.parseInt(words.get(1)))
                            .accept(words.get(2), words.get(3));
            default -> reply.completeExceptionally(new IllegalStateException(line));
        }
    }

    private static List<Long> numbers(List<String> words) {
        return words.stream().map(Long::valueOf).toList();
    }
}
