package dev.logkv.server.conformance;

import dev.logkv.build.InSuite;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.testing.TestServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the units of Redis's suite that need no scripts; see {@link SuiteComparison}. */
@InSuite("redis-suite")
class RedisSuiteTest {
    private static final String UNITS =
            "type/string,type/incr,expire,keyspace,dump,scan,multi,protocol,quit,pubsub,type/hash,type/set,type/zset,type/list,type/stream,type/stream-cgroups,bitops,bitfield,hyperloglog,geo";
    private static final double PASSED_PERCENT_MIN = 97;

    @Test
    void redisSuite_onLogKV_failsOnlyTheListedTests(@TempDir Path directory) throws IOException {

        new SuiteComparison(
                        getClass(),
                        directory,
                        ServerOptions.builder().port(0).ioThreads(TestServer.IO_THREADS).build())
                .verify(List.of(UNITS.split(",")), PASSED_PERCENT_MIN);
    }
}
