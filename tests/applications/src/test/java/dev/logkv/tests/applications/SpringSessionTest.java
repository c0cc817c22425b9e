package dev.logkv.tests.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionExpiredEvent;

/** Spring Session's indexed repository, shared by two instances of an application. */
@Tag("slow")
class SpringSessionTest {
    private static final List<String> CART = List.of("tea", "crème brûlée");

    @RegisterExtension final TestServer server = new TestServer();

    @AutoClose private WebApplication first;
    @AutoClose private WebApplication second;

    @BeforeEach
    void start() {
        first = startInstance();
        second = startInstance();
    }

    @Test
    void session_withANewId_isSharedAndIndexed() {
        Cookie old = first.logIn("ada");
        first.logIn("ada");
        first.request(old, request -> request.getSession().setAttribute("cart", CART));
        Cookie renewed = second.request(old, HttpServletRequest::changeSessionId);

        assertThat(first.attribute(renewed, "cart")).isEqualTo(CART);
        assertThat(first.attribute(old, "cart")).isNull();
        assertThat(second.sessionCount("ada")).isEqualTo(2);
        second.awaitEvent(SessionCreatedEvent.class, "ada");
    }

    @Test
    void session_invalidated_isReportedToEveryInstance() {
        Cookie cookie = first.logIn("ada");
        first.logIn("bob");
        second.request(cookie, request -> request.getSession().invalidate());

        first.awaitEvent(SessionDeletedEvent.class, "ada");
        second.awaitEvent(SessionDeletedEvent.class, "ada");
        assertThat(first.sessionCount("ada")).isZero();
        assertThat(first.sessionCount("bob")).isOne();
    }

    @Test
    void session_leftIdle_expiresWithAnEvent() {
        assertExpires(first.logIn("ada"));
    }

    @Test
    void session_serverKilled_survivesAndStillExpiresWithAnEvent() {
        Cookie cookie = first.logIn("ada");
        first.request(cookie, request -> request.getSession().setAttribute("cart", CART));
        server.killAndRestart();

        assertThat(second.attribute(cookie, "cart")).isEqualTo(CART);
        assertThat(second.sessionCount("ada")).isOne();
        second.awaitSubscription();
        assertExpires(cookie);
    }

    private WebApplication startInstance() {
        return new WebApplication(
                new LettuceConnectionFactory("127.0.0.1", server.port()), "spring:session");
    }

    private void assertExpires(Cookie cookie) {
        first.request(cookie, request -> request.getSession().setMaxInactiveInterval(1));
        second.awaitEvent(SessionExpiredEvent.class, "ada");
        assertThat(second.attribute(cookie, PRINCIPAL_NAME_INDEX_NAME)).isNull();
        assertThat(second.sessionCount("ada")).isZero();
    }
}
