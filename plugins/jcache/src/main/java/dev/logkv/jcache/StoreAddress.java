package dev.logkv.jcache;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.net.URI;
import java.net.URLConnection;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * A cache manager's parsed URI.
 *
 * @param directory null for a store in memory
 * @param settings from the query, and from the settings file if the URI names one
 */
record StoreAddress(@Nullable Path directory, Map<String, String> settings) {

    /** The URI of a store in memory. */
    static final String MEMORY = "logkv:memory";

    /** The name of this module's logger. */
    static final String LOGGER = "dev.logkv.jcache";

    /**
     * The setting for the store's directory. It is used only in a settings file, because otherwise
     * the URI itself names the directory.
     */
    private static final String DIRECTORY = "logkv.directory";

    private static final Pattern MEMORY_URI = Pattern.compile(MEMORY + "(/.*)?");

    /**
     * Matches the URI of a settings file in a local jar. {@code jar:nested:} is a Spring Boot
     * executable jar.
     */
    private static final Pattern JAR_URI = Pattern.compile("jar:(file|nested):.*\\.properties");

    /**
     * Parses a URI, and reads the settings file if the URI names one.
     *
     * @throws CacheException if the URI cannot be used
     */
    static StoreAddress of(URI uri) {
        String[] parts = uri.toString().split("\\?", 2);
        try {
            StoreAddress address = locate(URI.create(parts[0]));
            if (parts.length == 2) {
                address.settings.putAll(parseQuery(parts[1]));
            }
            return address;
        } catch (IllegalArgumentException | FileSystemNotFoundException e) {
            throw new CacheException(
                    "a cache manager cannot use the URI " + uri + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new CacheException("cannot read the settings file " + uri + ": " + e, e);
        }
    }

    /**
     * Returns the URI by which a manager is known, with a digest in place of the query. Micrometer
     * puts it into a JMX name unquoted, and fails on {@code ?} and {@code =}.
     */
    static URI name(URI uri) {
        String[] parts = uri.toString().split("\\?", 2);
        if (parts.length == 1) {
            return uri;
        }
        return URI.create(
                parts[0].split("#", 2)[0] + "#" + UUID.nameUUIDFromBytes(parts[1].getBytes(UTF_8)));
    }

    private static StoreAddress locate(URI uri) throws IOException {
        if (MEMORY_URI.matcher(uri.toString()).matches()) {
            return new StoreAddress(null, new TreeMap<>());
        }
        if (uri.getFragment() != null) {
            throw new IllegalArgumentException(
                    "it has a digest in place of its settings; use the original URI with its"
                            + " query");
        }
        if (JAR_URI.matcher(uri.toString()).matches()) {
            URLConnection connection = uri.toURL().openConnection();
            connection.setUseCaches(false); // a cached jar stays open
            return read(connection.getInputStream());
        }
        if (!"file".equalsIgnoreCase(uri.getScheme())) {
            throw new IllegalArgumentException(
                    "must be file:///DIRECTORY, as Path.toUri() returns it, a local file"
                            + " NAME.properties, or "
                            + MEMORY);
        }
        Path path = path(uri);
        return uri.toString().endsWith(".properties") && !Files.isDirectory(path)
                ? read(Files.newInputStream(path))
                : new StoreAddress(path, new TreeMap<>());
    }

    /** Reads a settings file, and closes it. */
    private static StoreAddress read(InputStream file) throws IOException {
        Properties properties = new Properties();
        try (file) {
            byte[] bytes = file.readAllBytes();
            // Detect UTF-16 by its byte order mark, whose bytes 0xfe and 0xff never occur in UTF-8.
            boolean isUtf16 = bytes.length > 0 && (bytes[0] & 0xfe) == 0xfe;
            String text = new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : UTF_8);
            properties.load(new StringReader(text.replaceFirst("^\\uFEFF", "")));
        }
        Map<String, String> settings = new TreeMap<>();
        properties.forEach((name, value) -> settings.put(name.toString(), value.toString()));
        String directory = settings.remove(DIRECTORY);
        if (directory == null || directory.isBlank()) {
            throw new IllegalArgumentException(
                    "a settings file needs " + DIRECTORY + ": a path, or " + MEMORY);
        }
        if (directory.contains("${")) {
            throw new IllegalArgumentException(
                    DIRECTORY + " is " + directory + ": placeholders are not expanded");
        }
        String place = directory.strip();
        if (MEMORY_URI.matcher(place).matches()) {
            return new StoreAddress(null, settings);
        }
        return new StoreAddress(
                place.startsWith("file:") ? path(URI.create(place)) : Path.of(place), settings);
    }

    private static Path path(URI uri) {
        return uri.isOpaque() ? Path.of(uri.getSchemeSpecificPart()) : Path.of(uri);
    }

    private static Map<String, String> parseQuery(String query) {
        Map<String, String> settings = new TreeMap<>();
        for (String pair : query.split("&", -1)) {
            if (pair.isEmpty()) {
                continue;
            }
            String[] parts = pair.split("=", 2);
            if (parts.length < 2) {
                throw new IllegalArgumentException(pair + " has no value: write NAME=VALUE");
            }
            if (settings.put(decode(parts[0]), decode(parts[1])) != null) {
                throw new IllegalArgumentException(parts[0] + " is set twice");
            }
        }
        return settings;
    }

    /**
     * Decodes percent escapes. Keeps plus signs, which {@link URLDecoder} would turn into spaces.
     */
    private static String decode(String escaped) {
        return URLDecoder.decode(escaped.replace("+", "%2B"), UTF_8);
    }
}
