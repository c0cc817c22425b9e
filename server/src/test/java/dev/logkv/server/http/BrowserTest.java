package dev.logkv.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.InSuite;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.testing.FakeCluster;
import dev.logkv.server.testing.TestServer;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the status page in Chromium. */
@InSuite("browser")
class BrowserTest {
    private static final String SCRIPT = "<script>window.ran=1</script>";
    private static final String IMAGE = "<img/src=x/onerror=window.ran=1>";

    /** Counts the charts whose canvas has pixels in the colour of a line. */
    private static final String DRAWN_CHARTS =
            """
            [...document.querySelectorAll('#charts canvas')].filter(canvas => {
              const style = getComputedStyle(canvas);
              const colours = ['--line0', '--line1', '--line2'].map(name =>
                [1, 3, 5].map(i => parseInt(style.getPropertyValue(name).slice(i, i + 2), 16)));
              const copy = new OffscreenCanvas(canvas.width, canvas.height).getContext('2d');
              copy.drawImage(canvas, 0, 0);
              const { data } = copy.getImageData(0, 0, canvas.width, canvas.height);
              return data.some((alpha, i) => i % 4 === 3 && alpha > 100
                && colours.some(rgb => rgb.every((c, j) => Math.abs(data[i - 3 + j] - c) < 8)));
            }).length\
            """;

    /** Lists the elements that extend beyond the viewport, or can be scrolled sideways. */
    private static final String OVERFLOWING =
            """
            [...document.querySelectorAll('html, body *:not(.u-over *)')].filter(node =>
              node.getBoundingClientRect().right > innerWidth
                || (node.matches('html, .card, #tiles dd, code') && node.scrollWidth > node.clientWidth)
            ).map(node => node.cloneNode().outerHTML)\
            """;

    private static Browser browser;

    @RegisterExtension final TestServer server = new TestServer(options -> options.httpPort(0));

    @BeforeAll
    static void startBrowser() throws IOException {
        browser = new Browser();
    }

    @AfterAll
    static void stopBrowser() throws IOException {
        browser.close();
    }

    @BeforeEach
    void resetBrowser() throws IOException {
        browser.emulate(1280, "light");
        browser.takeConsole();
        browser.takeRequests();
    }

    @AfterEach
    void leavePage() throws IOException {
        browser.open("about:blank");
    }

    @Test
    void markupInKeysAndNames_appearsAsText_andRunsNothing() throws IOException {
        server.run("CONFIG SET slowlog-log-slower-than 0");
        server.expect("CLIENT SETNAME " + IMAGE, "+OK");
        server.expect("SET " + SCRIPT + " " + IMAGE, "+OK");

        String origin = open(server.server());
        awaitText("#slow", "window.ran");

        assertThat(text("#slow tbody tr")).contains("SET " + SCRIPT + " " + IMAGE).endsWith(IMAGE);
        assertThat(browser.evaluate("document.querySelector('main script, main img')"))
                .isEqualTo("null");
        assertThat(browser.evaluate("window.ran")).isEqualTo("undefined");
        assertThat(browser.takeConsole()).isEmpty();
        assertThat(browser.takeRequests())
                .contains(origin + "assets/uplot.js", origin + "status.json?range=minutes")
                .allMatch(url -> url.startsWith(origin));
    }

    @Test
    void charts_areDrawnInBothThemes_andFollowTheRange() throws IOException {
        open(server.server());
        server.run("SET k v");

        for (String scheme : List.of("light", "dark")) {
            browser.emulate(1280, scheme);
            browser.await(DRAWN_CHARTS + " === 11");
        }
        browser.evaluate("document.querySelector('[value=day]').click()");
        awaitText("#charts", "The first point takes 4");

        assertThat(browser.evaluate(DRAWN_CHARTS)).isEqualTo("0");
        assertThat(browser.takeConsole()).isEmpty();
    }

    @Test
    void pageOfANode_atEveryWidth_showsTheOutageWithoutOverflowing() throws IOException {
        var cluster = new FakeCluster(3);
        try (LogKVServer node =
                cluster.serve(ServerOptions.builder().port(0).httpPort(0).build())) {
            node.execute("CONFIG", "SET", "slowlog-log-slower-than", "0");
            node.execute("SET", "k".repeat(200), "v".repeat(200));
            cluster.setTopology(Outage.of(cluster.topology(), FakeCluster.THIRD));

            open(node);
            awaitText("#slow", "kkk");

            assertThat(text("#verdict")).contains("Degraded", "Node 127.0.0.1:7002 is unreachable");
            assertThat(text("#members")).contains("Unreachable");
            assertThat(text("#shards")).contains("Replica down", "127.0.0.1:7002 down, lag 12");
            for (int width : List.of(1280, 800, 360)) {
                browser.emulate(width, "dark");
                browser.await(
                        "[...document.querySelectorAll('.uplot')].every(plot => plot.clientWidth === plot.parentNode.clientWidth)");
                assertThat(browser.evaluate(OVERFLOWING)).as("at " + width).isEmpty();
            }
            assertThat(browser.takeConsole()).isEmpty();
        }
    }

    @Test
    void page_whileTheEventLoopIsStuck_loadsAndSaysSo() throws IOException {
        var clock = new Semaphore(1, true);
        server.restart(options ->
                options.httpPort(0)
                        .clock(() -> {
                            clock.acquireUninterruptibly();
                            clock.release();
                            return Instant.EPOCH;
                        }));
        clock.acquireUninterruptibly(); // the expiry sweep reads the clock
        try {
            open(server.server());
            awaitText("#verdict", "The event loop has been stuck");
            assertThat(text("#verdict h2")).isEqualTo("Unhealthy");
        } finally {
            clock.release();
        }
        awaitText("#verdict h2", "Degraded");
        assertThat(text("#verdict")).contains("A blocked event loop held up requests for");
    }

    @Test
    void page_afterTheServerHasStopped_marksItsDataAsStale() throws IOException {
        open(server.server());
        awaitText("#verdict", "Healthy");

        server.server().close();
        awaitText("#verdict", "Connection lost");

        assertThat(text("#verdict")).contains("Everything below is from");
        assertThat(text("#freshness")).startsWith("Stale for");
    }

    @Test
    void page_withAPassword_loadsItsData() throws IOException {
        server.restart(options -> options.httpPort(0).password("secret"));

        browser.open(origin(server.server()).replace("//", "//default:secret@"));

        awaitText("#verdict", "Healthy");
        assertThat(browser.takeConsole()).isEmpty();
    }

    private static String open(LogKVServer server) throws IOException {
        browser.open(origin(server));
        return origin(server);
    }

    private static String origin(LogKVServer server) {
        return "http://127.0.0.1:" + server.httpAddress().orElseThrow().getPort() + "/";
    }

    private static String text(String selector) throws IOException {
        return browser.evaluate("document.querySelector('" + selector + "').textContent");
    }

    private static void awaitText(String selector, String text) throws IOException {
        browser.await(
                "document.querySelector('" + selector + "').innerText.includes('" + text + "')");
    }
}
