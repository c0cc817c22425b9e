package dev.logkv.server.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The files of the status page, which are resources of this module. */
final class Assets {

    /** Where the build unpacks uPlot's WebJar. The version is that of the module's POM. */
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";

    /** Maps URL paths to resource names. The map is fixed, which rules out path traversal. */
    private static final Map<String, String> RESOURCES =
            Map.of(
                    "/assets/icon.svg", "page/icon.svg",
                    "/assets/status.css", "page/status.css",
                    "/assets/status.js", "page/status.js",
                    "/assets/charts.js", "page/charts.js",
                    "/assets/tables.js", "page/tables.js",
                    "/assets/format.js", "page/format.js",
                    "/assets/dom.js", "page/dom.js",
                    "/assets/uplot.css", UPLOT + "uPlot.min.css",
                    "/assets/uplot.js", UPLOT + "uPlot.iife.min.js");

    private static final Map<String, String> TYPES =
            Map.of(
                    "html", "text/html",
                    "css", "text/css",
                    "js", "text/javascript",
                    "svg", "image/svg+xml");

    private Assets() {}

    static Page index() {
        return read("page/index.html");
    }

    /** Returns a handler that serves the asset at a URL path, or null if the path is unknown. */
    static @Nullable Function<String, Page> find(String path) {
        String resource = RESOURCES.get(path);
        return resource == null ? null : _ -> read(resource);
    }

    private static Page read(String resource) {
        try (InputStream input = Assets.class.getResourceAsStream(resource)) {
            if (input == null) {
                throw new IllegalStateException("the server's jar lacks " + resource);
            }
            return new Page(
                    HttpResponseStatus.OK,
                    TYPES.get(resource.substring(resource.lastIndexOf('.') + 1))
                            + "; charset=utf-8",
                    new String(input.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
