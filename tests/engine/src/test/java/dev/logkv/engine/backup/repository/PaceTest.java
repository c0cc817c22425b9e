package dev.logkv.engine.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how one upload changes the pace. All sizes are in KiB. */
class PaceTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            textBlock =
                    """
                    # case,                       chunk, window, upload, ms, requests, load, latency, chunk, window, increment
                    a fast link,                  256,  256,   256,  50,    1, 256,   0,    1024, 1024,  8192
                    the upper limit,              4096, 32768, 4096, 50,    8, 32768, 0,    4096, 32768, 262144
                    1 Mbit/s,                     256,  256,   256,  2100,  1, 256,   0,    256,  256,   512
                    a limit for each connection,  2048, 4096,  2048, 2000,  2, 4096,  0,    2048, 6144,  8192
                    a small upload,               256,  256,   2,    50,    1, 2,     0,    256,  256,   512
                    a small one among large ones, 1024, 2048,  2,    50,    3, 2050,  0,    1024, 2048,  4096
                    fewer requests come first,    4096, 32768, 4096, 8000,  8, 32768, 0,    4096, 8192,  16384
                    then smaller chunks,          4096, 32768, 4096, 64000, 8, 32768, 0,    1024, 1024,  2048
                    the lower limit,              4096, 4096,  4096, 99000, 1, 4096,  0,    256,  256,   512
                    1 Mbit/s with some latency,   256,  256,   256,  2200,  1, 256,   100,  256,  256,   512
                    a fast distant link,          256,  256,   256,  2220,  1, 256,   2200, 1024, 1024,  8192
                    that link with a full window, 4096, 32768, 4096, 7000,  8, 32768, 5000, 4096, 32768, 262144
                    a slow distant link,          4096, 8192,  4096, 85000, 2, 8192,  5000, 1024, 1024,  8192
                    """)
    void after(
            String name,
            int chunk,
            long window,
            long upload,
            long millis,
            int requests,
            long load,
            long latency,
            int nextChunk,
            long nextWindow,
            long nextIncrement) {
        var sample = new Pace.Sample(upload << 10, millis, requests, load << 10, latency);

        Pace next =
                new Pace(chunk << 10, window << 10, window << 11)
                        .after(sample, Pace.Medium.OBJECT_STORE);

        assertThat(next)
                .as(name)
                .isEqualTo(new Pace(nextChunk << 10, nextWindow << 10, nextIncrement << 10));
    }
}
