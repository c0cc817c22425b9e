package dev.logkv.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.BackupCipher;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the cipher and its key files. */
class TinkCipherTest {
    private static final String KEY = "0123456789abcdef".repeat(4);
    private static final byte[] TEXT = "golden".getBytes(StandardCharsets.UTF_8);

    @TempDir Path temp;

    private BackupCipher read(String content) throws IOException {
        return BackupCipher.ofKeyFile(Files.writeString(temp.resolve("keys"), content));
    }

    @Test
    void goldenObject_isDecrypted_butNotIfAlteredOrRenamed() throws Exception {
        BackupCipher cipher = read("# new\r\n" + "F".repeat(64) + "\r\n\r\n " + KEY);

        byte[] golden = Files.readAllBytes(Path.of("src/test/resources/golden/encrypted-v1.bin"));

        assertThat(cipher.decrypt("name", golden)).isEqualTo(TEXT);
        assertThat(read(KEY).digest(TEXT))
                .asHexString()
                .isEqualToIgnoringCase(
                        "db7c6a49b89477e2844ee229ec1f7616d4d99149d8ade601b6a0495f4d09d432");
        assertThatThrownBy(() -> cipher.decrypt("other", golden))
                .isInstanceOf(GeneralSecurityException.class);
        for (int at = 0; at < golden.length; at++) {
            byte[] flipped = golden.clone();
            flipped[at] ^= 1;
            for (byte[] altered :
                    List.of(
                            flipped,
                            Arrays.copyOf(golden, at),
                            Arrays.copyOf(golden, golden.length + at + 1))) {
                assertThatThrownBy(() -> cipher.decrypt("name", altered))
                        .isInstanceOf(GeneralSecurityException.class);
            }
        }
    }

    @Test
    void keyFile_asWindowsSavesIt_givesTheSameKey() throws Exception {
        for (var charset :
                List.of(
                        StandardCharsets.UTF_8,
                        StandardCharsets.UTF_16LE,
                        StandardCharsets.UTF_16BE)) {
            for (String text :
                    List.of(KEY, "\ufeff# \u040a\r\n" + KEY + " \r\n", '"' + KEY + "\" ")) {
                Path file = Files.writeString(temp.resolve("saved"), text, charset);

                assertThat(BackupCipher.ofKeyFile(file).digest(TEXT))
                        .isEqualTo(read(KEY).digest(TEXT));
            }
        }
    }

    @Test
    void lengths_aroundTheEndOfASegment_roundTrip() throws Exception {
        BackupCipher cipher = read(KEY);
        for (int length : new int[] {0, 1, 16_327, 16_328, 16_329, 32_695, 32_696, 32_697}) {
            assertThat(cipher.decrypt("n", cipher.encrypt("n", new byte[length])))
                    .isEqualTo(new byte[length]);
        }
        byte[] firstSegment = Arrays.copyOf(cipher.encrypt("n", new byte[20_000]), 16 + 16_384);
        assertThatThrownBy(() -> cipher.decrypt("n", firstSegment))
                .isInstanceOf(GeneralSecurityException.class);
    }

    @Test
    void malformedKeyFile_isRefused_withoutShowingItsContent() {
        assertThatThrownBy(() -> read("# none")).hasMessageContaining("has no key");
        assertThatThrownBy(() -> read(KEY + "\n" + KEY + "0"))
                .hasMessageContaining("line 2")
                .hasMessageNotContaining(KEY);
        assertThatThrownBy(() -> read("#".repeat(70_000))).hasMessageContaining("64 KiB");
    }
}
