package dev.logkv.server.http;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.Writer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A headless Chromium, controlled through the WebDriver protocol by the {@code chromedriver} on the
 * PATH. It resolves no host names, so it can reach only loopback addresses.
 */
final class Browser implements AutoCloseable {
    private static final Pattern STARTED = Pattern.compile("started successfully on port (\\d+)");

    private static final List<String> FLAGS =
            List.of(
                    "--headless",
                    "--disable-gpu",
                    "--disable-quic",
                    "--no-first-run",
                    "--no-proxy-server",
                    "--disable-background-networking",
                    "--disable-component-update",
                    "--disable-sync",
                    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");

    private final HttpClient client =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .build();
    private final Process driver;
    private final String session;

    Browser() throws IOException {
        driver = new ProcessBuilder("chromedriver", "--port=0").redirectErrorStream(true).start();
        try {
            var flags = new ArrayList<>(FLAGS);
            if (System.getProperty("user.name").equals("root")) {
                flags.add("--no-sandbox"); // Chromium refuses to start as root otherwise
            }
            var capabilities =
                    Map.of(
                            "goog:chromeOptions", Map.of("args", flags),
                            "goog:loggingPrefs", Map.of("browser", "ALL", "performance", "ALL"));
            String sessions = "http://127.0.0.1:" + readPort() + "/session";
            JsonElement created =
                    send(
                            "POST",
                            sessions,
                            Map.of("capabilities", Map.of("alwaysMatch", capabilities)));
            session = sessions + "/" + created.getAsJsonObject().get("sessionId").getAsString();
        } catch (IOException | RuntimeException e) {
            driver.destroy();
            throw e;
        }
    }

    void open(String url) throws IOException {
        post("/url", Map.of("url", url));
    }

    /** Sets the width of the viewport, and the preferred colour scheme. */
    void emulate(int width, String scheme) throws IOException {
        devTools(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", 800, "deviceScaleFactor", 1, "mobile", false));
        devTools(
                "Emulation.setEmulatedMedia",
                Map.of(
                        "features",
                        List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    /** Returns the value of a JavaScript expression, as JavaScript converts it to a string. */
    String evaluate(String expression) throws IOException {
        String script = "return Promise.resolve(" + expression + ").then(String)";
        return post("/execute/sync", Map.of("script", script, "args", List.of())).getAsString();
    }

    /** Waits until an expression is true, and fails after the driver's timeout for scripts. */
    void await(String condition) throws IOException {
        evaluate(
                "new Promise(done => { const check = () => ("
                        + condition
                        + ") ? done() : setTimeout(check, 50); check(); })");
    }

    /** Returns the console's messages since the last call. */
    List<String> takeConsole() throws IOException {
        return takeLog("browser");
    }

    /** Returns the URLs that pages have requested since the last call. */
    List<String> takeRequests() throws IOException {
        return takeLog("performance").stream()
                .map(line ->
                        JsonParser.parseString(line).getAsJsonObject().getAsJsonObject("message"))
                .filter(event ->
                        event.get("method").getAsString().equals("Network.requestWillBeSent"))
                .map(event -> event.getAsJsonObject("params").getAsJsonObject("request"))
                .map(request -> request.get("url").getAsString())
                .toList();
    }

    @Override
    public void close() throws IOException {
        try (client) {
            send("DELETE", session, Map.of());
        } finally {
            driver.destroy();
        }
    }

    private String readPort() throws IOException {
        BufferedReader output = driver.inputReader(StandardCharsets.UTF_8);
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            Matcher started = STARTED.matcher(line);
            if (started.find()) {
                Thread.ofPlatform().daemon().start(() -> discard(output));
                return started.group(1);
            }
        }
        throw new IOException("chromedriver ended without listening on a port");
    }

    private static void discard(BufferedReader output) {
        try {
            output.transferTo(Writer.nullWriter());
        } catch (IOException _) {
            // The driver has been ended.
        }
    }

    private List<String> takeLog(String type) throws IOException {
        return post("/se/log", Map.of("type", type)).getAsJsonArray().asList().stream()
                .map(entry -> entry.getAsJsonObject().get("message").getAsString())
                .toList();
    }

    private void devTools(String command, Map<String, ?> parameters) throws IOException {
        post("/goog/cdp/execute", Map.of("cmd", command, "params", parameters));
    }

    private JsonElement post(String path, Map<String, ?> body) throws IOException {
        return send("POST", session + path, body);
    }

    private JsonElement send(String method, String url, Map<String, ?> body) throws IOException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(url))
                        .method(
                                method,
                                HttpRequest.BodyPublishers.ofString(new Gson().toJson(body)))
                        .build();
        try {
            HttpResponse<String> response =
                    client.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                throw new IOException(body + " failed: " + response.body());
            }
            return JsonParser.parseString(response.body()).getAsJsonObject().get("value");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(url);
        }
    }
}
