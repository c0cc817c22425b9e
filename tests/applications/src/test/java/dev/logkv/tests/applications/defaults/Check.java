package dev.logkv.tests.applications.defaults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.tests.cluster.harness.Await;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The script that every client runs: operations that can give a wrong result without an error. Each
 * check starts without keys, and calls {@code catchUp} between its writes and its reads. That does
 * nothing on LogKV; only the replicas of Redis may lag.
 */
enum Check {
    GET_AFTER_SET {
        @Override
        void run(Client client, Runnable catchUp) {
            for (String value : List.of("old", "new")) {
                for (String key : inEveryShard("price")) {
                    client.set(key, value);
                    catchUp.run();
                    assertThat(client.get(key)).as(key).isEqualTo(value);
                }
            }
            assertThat(client.get("missing")).isNull();
        }
    },

    /**
     * A lagging replica often has a write by chance, so this reads many times. It never calls
     * {@code catchUp}, and so does not run on Redis with replicas.
     */
    MANY_GETS_AFTER_SETS {
        @Override
        void run(Client client, Runnable catchUp) {
            for (String value : numbered("version", 100)) {
                for (String key : inEveryShard("cart")) {
                    client.set(key, value);
                    assertThat(client.get(key)).as(key).isEqualTo(value);
                }
            }
        }
    },

    ALL_KEYS {
        @Override
        void run(Client client, Runnable catchUp) {
            List<String> users = numbered("user:", 40);
            List<String> orders = numbered("order:", 20);
            List<String> all = Stream.concat(users.stream(), orders.stream()).toList();
            all.forEach(key -> client.set(key, "1"));
            catchUp.run();
            for (int i = 0; i < 3; i++) { // a client may use its replicas in turn
                assertThat(client.keys("*")).containsExactlyInAnyOrderElementsOf(all);
                assertThat(client.scan("user:*")).containsExactlyInAnyOrderElementsOf(users);
                assertThat(client.countKeys()).isEqualTo(all.size());
            }
            assertThat(client.deleteByPattern("user:*")).isEqualTo(users.size());
            catchUp.run();
            assertThat(client.scan("*")).containsExactlyInAnyOrderElementsOf(orders);
        }
    },

    /** Redisson follows each step with {@code WAIT}, and fails if no replica confirms it. */
    LOCK {
        @Override
        void run(Client client, Runnable catchUp) {
            for (String lock : inEveryShard("lock")) {
                assertThat(client.tryLock(lock, 1)).as("%s, free", lock).isTrue();
                assertThat(client.tryLock(lock, 2)).as("%s, held", lock).isFalse();
                client.unlock(lock, 1);
                assertThat(client.tryLock(lock, 2)).as("%s, released", lock).isTrue();
                client.unlock(lock, 2);
            }
        }
    },

    COMPARE_AND_DELETE {
        @Override
        void run(Client client, Runnable catchUp) {
            for (String key : inEveryShard("token")) {
                client.set(key, "mine");
                assertThat(client.compareAndDelete(key, "other")).isFalse();
                assertThat(client.compareAndDelete(key, "mine")).isTrue();
                catchUp.run();
                assertThat(client.get(key)).isNull();
            }
        }
    },

    TRANSACTION {
        @Override
        void run(Client client, Runnable catchUp) {
            for (String key : inEveryShard("stock")) {
                assertThat(client.incrementInTransaction(List.of(key, key + ":sold", key)))
                        .containsExactly(1L, 1L, 2L);
            }
        }
    },

    /** Each counter has another value, so a reply in the wrong place shows. */
    PIPELINE {
        @Override
        void run(Client client, Runnable catchUp) {
            List<String> names = numbered("counter:", 20);
            var counters = new ArrayList<String>();
            var expected = new ArrayList<Long>();
            for (int count = 1; count <= names.size(); count++) {
                for (String name : names.subList(0, count)) {
                    counters.add(name);
                    expected.add((long) Collections.frequency(counters, name));
                }
            }
            assertThat(client.incrementInPipeline(counters)).isEqualTo(expected);
        }
    },

    /** A reply of 4 MB. The comparison keeps it out of a failure's message. */
    LARGE_REPLY {
        @Override
        void run(Client client, Runnable catchUp) {
            List<String> lines = numbered("x".repeat(1_000), 4_000);
            for (int i = 0; i < lines.size(); i += 500) {
                client.push("report", lines.subList(i, i + 500));
            }
            catchUp.run();
            List<String> reply = client.range("report");
            assertThat(reply.size()).isEqualTo(lines.size());
            assertThat(reply.equals(lines)).as("the elements are equal").isTrue();
        }
    },

    EXPIRY_LISTENER {
        @Override
        void run(Client client, Runnable catchUp) {
            var expired = new CopyOnWriteArrayList<String>();
            client.onExpiry(expired::add);
            assertDeliveredOnce(key -> client.setExpiring(key, 1), expired);
        }
    },

    SUBSCRIBE {
        @Override
        void run(Client client, Runnable catchUp) {
            var messages = new CopyOnWriteArrayList<String>();
            client.subscribe("news", (_, message) -> messages.add(message));
            assertDeliveredOnce(message -> client.publish("news", message), messages);
        }
    },

    /** It is the last check, since its subscription would get the others' messages. */
    SUBSCRIBE_TO_ALL {
        @Override
        void run(Client client, Runnable catchUp) {
            var channels = new CopyOnWriteArrayList<String>();
            BiConsumer<String, String> listener =
                    (channel, _) -> {
                        // Redis's sentinels find each other through the master.
                        if (!channel.equals("__sentinel__:hello")) {
                            channels.add(channel);
                        }
                    };
            client.subscribeToPattern("*", listener);
            assertDeliveredOnce(channel -> client.publish(channel, "hello"), channels);
        }
    };

    /** One hash tag for each third of the slots. */
    private static final List<String> TAGS = List.of("{b}", "{c}", "{a}");

    private static final String PROBE = "probe";

    abstract void run(Client client, Runnable catchUp);

    /**
     * Sends events, and asserts that exactly these arrive. Probes before them show that the
     * subscription is in effect, and probes after them give duplicates the time to arrive.
     */
    private static void assertDeliveredOnce(Consumer<String> send, List<String> received) {
        awaitProbes(PROBE + ":before:", send, received);
        List<String> events = numbered("event:", 12);
        events.forEach(send);
        Await.until(() -> assertThat(received).containsAll(events));
        awaitProbes(PROBE + ":after:", send, received);
        assertThat(received)
                .filteredOn(event -> !event.contains(PROBE))
                .containsExactlyInAnyOrderElementsOf(events);
    }

    private static void awaitProbes(String prefix, Consumer<String> send, List<String> received) {
        var count = new AtomicInteger();
        for (String probe : inEveryShard(prefix)) {
            Await.until(() -> {
                if (received.stream().noneMatch(event -> event.startsWith(probe))) {
                    send.accept(probe + count.incrementAndGet());
                    throw new AssertionError("no " + probe + " in " + received);
                }
            });
        }
    }

    private static List<String> inEveryShard(String prefix) {
        return TAGS.stream().map(tag -> prefix + tag).toList();
    }

    private static List<String> numbered(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }
}
