package dev.logkv.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;

/**
 * Opens connections with timeouts, custom CA certificates and proxies. The SDK's own proxy support
 * is insufficient: it uses one proxy for both HTTP and HTTPS, and does not match domain suffixes in
 * {@code NO_PROXY}. Thread-safe.
 */
final class Connections implements UrlConnectionFactory {
    private static final int CONNECT_MILLIS = 5_000;
    private static final int READ_MILLIS = 30_000;

    private final @Nullable SSLSocketFactory tls;
    private final @Nullable String httpProxy;
    private final @Nullable String httpsProxy;

    /**
     * The proxies, by URL. A URL is parsed only on first use, so that an unsupported proxy setting
     * that is meant for another program causes no error.
     */
    private final Map<String, Gateway> gateways = new ConcurrentHashMap<>();

    /** The hosts and domains that are reached without a proxy, without leading dots. */
    private final List<String> direct;

    /** A proxy and its login. */
    private static final class Gateway extends Authenticator {
        final Proxy proxy;
        private final @Nullable String login;

        Gateway(String url) {
            URI uri = parse(url.contains("://") ? url : "http://" + url);
            proxy =
                    new Proxy(
                            Proxy.Type.HTTP,
                            InetSocketAddress.createUnresolved(
                                    uri.getHost(), uri.getPort() < 0 ? 80 : uri.getPort()));
            login = uri.getUserInfo();
        }

        private static URI parse(String url) {
            try {
                URI uri = new URI(url).parseServerAuthority();
                if (uri.getHost() != null && "http".equalsIgnoreCase(uri.getScheme())) {
                    return uri;
                }
            } catch (URISyntaxException e) {
                // Drop the exception, because its message may contain the password.
            }
            throw new IllegalArgumentException(
                    "HTTPS_PROXY and HTTP_PROXY must be http://[USER:PASSWORD@]HOST[:PORT]");
        }

        @Override
        protected @Nullable PasswordAuthentication getPasswordAuthentication() {
            if (login == null || getRequestorType() != RequestorType.PROXY) {
                return null;
            }
            String[] parts = login.split(":", 2);
            return new PasswordAuthentication(
                    parts[0], (parts.length > 1 ? parts[1] : "").toCharArray());
        }
    }

    /**
     * Reads the settings.
     *
     * @throws IllegalArgumentException if the CA certificates cannot be read
     */
    Connections(AwsSettings settings) {
        tls = settings.authorities().map(Connections::trusting).orElse(null);
        httpProxy = settings.inAnyCase("HTTP_PROXY").orElse(null);
        httpsProxy = settings.inAnyCase("HTTPS_PROXY").orElse(httpProxy);
        direct =
                Stream.of(settings.inAnyCase("NO_PROXY").orElse("").split("[,\\s]+"))
                        .map(entry -> entry.toLowerCase(Locale.ROOT).replaceFirst("^\\*?\\.", ""))
                        .toList();
    }

    @Override
    public HttpURLConnection createConnection(URI uri) {
        try {
            URL url = uri.toURL();
            Gateway gateway = gateway(uri);
            var connection =
                    (HttpURLConnection)
                            (gateway == null
                                    ? url.openConnection()
                                    : url.openConnection(gateway.proxy));
            if (gateway != null) {
                connection.setAuthenticator(gateway);
            }
            if (tls != null && connection instanceof HttpsURLConnection secure) {
                secure.setSSLSocketFactory(tls);
            }
            connection.setConnectTimeout(CONNECT_MILLIS);
            connection.setReadTimeout(READ_MILLIS);
            return connection;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the proxy that the environment variables name for a URL, or null. */
    @Nullable Proxy proxy(URI uri) {
        Gateway gateway = gateway(uri);
        return gateway == null ? null : gateway.proxy;
    }

    private @Nullable Gateway gateway(URI uri) {
        String host = String.valueOf(uri.getHost()).toLowerCase(Locale.ROOT);
        for (String name : List.of("." + host, "." + host + ":" + uri.getPort())) {
            if (direct.stream()
                    .anyMatch(entry -> entry.equals("*") || name.endsWith("." + entry))) {
                return null;
            }
        }
        String proxy = "https".equalsIgnoreCase(uri.getScheme()) ? httpsProxy : httpProxy;
        return proxy == null ? null : gateways.computeIfAbsent(proxy, Gateway::new);
    }

    /**
     * Converts a PEM file to plain ASCII by removing any byte order mark, the zero bytes of UTF-16,
     * and indentation. Other content, such as DER, is returned unchanged.
     */
    private static byte[] withoutEncoding(byte[] content) {
        String text = new String(content, StandardCharsets.ISO_8859_1).replace("\0", "");
        return text.contains("-----BEGIN")
                ? text.replaceAll("[^!-~ \\r\\n]", "")
                        .lines()
                        .map(String::strip)
                        .collect(Collectors.joining("\n", "", "\n"))
                        .getBytes(StandardCharsets.US_ASCII)
                : content;
    }

    private static SSLSocketFactory trusting(Path bundle) {
        try {
            var in = new ByteArrayInputStream(withoutEncoding(Files.readAllBytes(bundle)));
            KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
            authorities.load(null, null);
            for (Certificate each :
                    CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                authorities.setCertificateEntry(Integer.toString(authorities.size()), each);
            }
            if (authorities.size() == 0) {
                throw new CertificateException("it has no certificate");
            }
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(authorities);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    "cannot read the authorities of AWS_CA_BUNDLE or ca_bundle from %s: %s"
                            .formatted(bundle, e),
                    e);
        }
    }
}
