package dev.logkv.server.net;

import static dev.logkv.build.TestIdentity.pem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.TestIdentity;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the errors for keys that Java lacks. {@link TlsTest} has those for other unusable files.
 */
@Tag("slow")
@Tag("portable")
class TlsIdentityTest {
    private static final String BRAINPOOL =
            """
            -----BEGIN CERTIFICATE-----
            MIIBbTCCARSgAwIBAgIUagYoB09lle/T+nZ1brrfVaK37e4wCgYIKoZIzj0EAwIw
            DDEKMAgGA1UEAwwBeDAeFw0yNjEyMzAwMjIzMzBaFw0yNzAxMDEwMjIzMzBaMAwx
            CjAIBgNVBAMMAXgwWjAUBgcqhkjOPQIBBgkrJAMDAggBAQcDQgAECn3DZl4cMp2E
            2fVYyCCK+TJfw193SEDNvZBrhll4h3YtFdOB/wfccLf6avJ1+wPgNxVAOFW8Yn3i
            JW5oW0M89aNTMFEwHQYDVR0OBBYEFLx7I7KBGjJdVpk69mSRlCz4CxGrMB8GA1Ud
            IwQYMBaAFLx7I7KBGjJdVpk69mSRlCz4CxGrMA8GA1UdEwEB/wQFMAMBAf8wCgYI
            KoZIzj0EAwIDRwAwRAIgRD5Cjutj7jRPq8wGIfusHS/B92oc2bz7Zm9Lv/UwwE4C
            IBeMEho9ZA/MRXHnNOkwxgRJzAynbnTs7cCuDbEopm4R
            -----END CERTIFICATE-----
            """;

    // Object identifiers, in DER.
    private static final String EC_KEY = "06072a8648ce3d0201";
    private static final String P_256 = "06082a8648ce3d030107";

    @TempDir Path temp;

    @Test
    void read_curveThatJavaOnlyKnowsByName_isNamed() throws Exception {
        refuses(BRAINPOOL, "the curve brainpoolP256r1");
    }

    @Test
    void read_unknownCurveOrAlgorithm_isNamed() throws Exception {
        refuses(withUnknown(P_256), "1.2.840.10045.3.1.127");
        refuses(withUnknown(EC_KEY), "the algorithm 1.2.840.10045.2.127");
    }

    @Test
    void read_fileAsWindowsSavesIt_givesTheIdentity() throws Exception {
        Path file = TestIdentity.server().write(temp);
        String text = "\ufeff" + Files.readString(file).replace("\n", " \r\n");
        for (var charset :
                List.of(
                        StandardCharsets.UTF_8,
                        StandardCharsets.UTF_16LE,
                        StandardCharsets.UTF_16BE)) {
            Files.writeString(file, text, charset);

            assertThat(TlsIdentity.read(file, file).chain().getFirst())
                    .isEqualTo(TestIdentity.server().certificate());
        }
    }

    /** Returns a certificate in which an identifier has another last number. */
    private static String withUnknown(String identifier) throws Exception {
        String der = HexFormat.of().formatHex(TestIdentity.server().certificate().getEncoded());
        String unknown = identifier.replaceFirst("..$", "7f");
        return pem("CERTIFICATE", HexFormat.of().parseHex(der.replace(identifier, unknown)));
    }

    private void refuses(String certificate, String reason) throws Exception {
        Path file = Files.writeString(temp.resolve("cert.pem"), certificate);
        Path key = TestIdentity.server().write(temp);

        assertThatThrownBy(() -> TlsIdentity.read(file, key))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(file.toString(), reason, "Java does not support");
    }
}
