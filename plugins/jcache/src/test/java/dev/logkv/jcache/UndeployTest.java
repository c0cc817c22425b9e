package dev.logkv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.ChangeFeed;
import dev.logkv.Codec;
import dev.logkv.ContinuousBackup;
import dev.logkv.Durability;
import dev.logkv.FeedStart;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.TypedBucket;
import dev.logkv.build.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A container loads an application with its own copy of LogKV, uses it, and discards it. */
@Tag("long")
final class UndeployTest {

    @Test
    void close_ofAllThatWasOpened_leavesNoThreadAndReleasesTheClassLoader(@TempDir Path temp)
            throws IOException {
        // The JDK's caches have soft references to classes.
        List<String> options = List.of("-XX:SoftRefLRUPolicyMSPerMB=0");
        try (var child = ChildJvm.start(Container.class, options, temp.toString())) {
            assertThat(child.limited(child::lines)).containsExactly("Ada", "released");
        }
    }

    /** Its main thread outlives the application, as the threads of a container's pool do. */
    static final class Container {
        public static void main(String[] arguments) throws Exception {
            Set<Thread> before = Thread.getAllStackTraces().keySet();
            var collected = new ReferenceQueue<ClassLoader>();
            var loader = new WeakReference<>(deploy(arguments), collected);
            awaitThreads(before);
            do {
                System.gc();
            } while (collected.remove(200) == null);
            Reference.reachabilityFence(loader);
            System.out.println("released");
        }

        private static ClassLoader deploy(String[] arguments) throws Exception {
            List<URL> path = new ArrayList<>();
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
                path.add(Path.of(entry).toUri().toURL());
            }
            var loader =
                    new URLClassLoader(
                            path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
            Thread.currentThread().setContextClassLoader(loader);
            loader.loadClass(Application.class.getName())
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) arguments);
            Thread.currentThread().setContextClassLoader(null);
            return loader;
        }

        private static void awaitThreads(Set<Thread> before) throws InterruptedException {
            for (Thread thread : Thread.getAllStackTraces().keySet()) {
                if (!before.contains(thread)) {
                    thread.join();
                }
            }
        }
    }

    public static final class Application {
        record User(String name) {}

        public static void main(String[] arguments) {
            Path directory = Path.of(arguments[0]);
            var byName = Index.of("name", KeyCodec.ofString(), User::name);
            Backup backups = Backup.in(directory.resolve("backups"));
            try (LogKV db = LogKV.open(directory.resolve("store"));
                    ChangeFeed feed = db.changes("feed", FeedStart.now());
                    ContinuousBackup ignored = backups.start(directory.resolve("store"))) {
                TypedBucket<Long, User> users =
                        db.bucket(
                                "users",
                                KeyCodec.ofLong(),
                                Codec.ofNamedRecord(MethodHandles.lookup(), User.class),
                                List.of(byName));
                users.put(1L, new User("Ada"));
                db.transact(transaction -> transaction.put(new byte[1], new byte[1]));
                db.put(new byte[2], new byte[100], Durability.SYNC);
                db.load(load -> load.put(new byte[3], new byte[100]));
                db.compact();
                db.checkpoint(directory.resolve("checkpoint"));
                feed.next();
                users.query(byName)
                        .equalTo("Ada")
                        .values()
                        .forEach(user -> System.out.println(user.name()));
            }
            try (CachingProvider provider = Caching.getCachingProvider()) {
                var configuration = new MutableConfiguration<>().setStatisticsEnabled(true);
                provider.getCacheManager(directory.resolve("cache").toUri(), null)
                        .createCache("cache", configuration)
                        .put(List.of("key"), "value");
            }
        }
    }
}
