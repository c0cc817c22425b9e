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
                    # case,                       chunk, window, upload, ms,    requests, load,  chunk, window
                    a fast link,                  256,   256,    256,    50,    1,        256,   1024,  1024
                    the upper limit,              4096,  131072, 4096,   50,    8,        32768, 4096,  131072
                    1 Mbit/s,                     256,   256,    256,    2100,  1,        256,   256,   256
                    a limit for each connection,  2048,  4096,   2048,   1900,  2,        4096,  2048,  6144
                    a small upload,               256,   256,    2,      50,    1,        2,     256,   256
                    a small one among large ones, 1024,  2048,   2,      50,    3,        2050,  1024,  2048
                    fewer requests come first,    4096,  32768,  4096,   8000,  8,        32768, 4096,  8192
                    then smaller chunks,          4096,  32768,  4096,   40000, 8,        32768, 1024,  1638
                    the lower limit,              4096,  4096,   4096,   99000, 1,        4096,  256,   256
                    """)
    void after(
            String name,
            int chunk,
            long window,
            long upload,
            long millis,
            int requests,
            long load,
            int nextChunk,
            long nextWindow) {
        var sample = new Pace.Sample(upload << 10, millis, requests, load << 10);

        Pace next = new Pace(chunk << 10, window << 10).after(sample, Pace.CHUNK_BYTES_MIN);

        assertThat(next.chunkBytes() >> 10).as(name).isEqualTo(nextChunk);
        assertThat(next.windowBytes() >> 10).as(name).isEqualTo(nextWindow);
    }
}
