package dev.logkv.engine.base.fs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PageSizeTest {

    @TempDir private Path temp;

    @Test
    void of_eachPlatform_returnsItsPageSize() throws IOException {
        ByteBuffer pairs = ByteBuffer.allocate(48).order(ByteOrder.nativeOrder());
        pairs.asLongBuffer().put(new long[] {16, 6, 6, 65_536, 0, 0});
        Path vector = Files.write(temp.resolve("auxv"), pairs.array());

        assertThat(PageSize.of("Linux", "aarch64", vector)).isEqualTo(65_536);
        assertThat(PageSize.of("Linux", "aarch64", temp.resolve("absent"))).isEqualTo(4096);
        assertThat(PageSize.of("Linux", "amd64", vector)).isEqualTo(4096);
        assertThat(PageSize.of("Mac OS X", "aarch64", vector)).isEqualTo(16_384);
        assertThat(PageSize.of("Windows 11", "aarch64", vector)).isEqualTo(4096);
    }
}
