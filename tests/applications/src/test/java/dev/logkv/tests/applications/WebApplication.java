package dev.logkv.tests.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import dev.logkv.tests.cluster.harness.Await;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MapPropertySource;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisIndexedHttpSession;
import org.springframework.session.events.AbstractSessionEvent;
import org.springframework.session.web.http.SessionRepositoryFilter;

/** A Spring application with indexed sessions, whose requests pass its real servlet filter. */
final class WebApplication implements AutoCloseable {
    private final AnnotationConfigApplicationContext context =
            new AnnotationConfigApplicationContext();
    private final List<String> events = new CopyOnWriteArrayList<>();

    @Configuration(proxyBeanMethods = false)
    @EnableRedisIndexedHttpSession(redisNamespace = "${namespace}")
    static class Sessions {}

    WebApplication(LettuceConnectionFactory connections, String namespace) {
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("test", Map.of("namespace", namespace)));
        context.registerBean(LettuceConnectionFactory.class, () -> connections);
        context.register(Sessions.class);
        context.addApplicationListener(event -> {
            if (event instanceof AbstractSessionEvent e) {
                String user = e.getSession().getAttribute(PRINCIPAL_NAME_INDEX_NAME);
                events.add(e.getClass().getSimpleName() + " " + user);
            }
        });
        context.refresh();
    }

    /** Creates a session for a user, and returns its cookie. */
    Cookie logIn(String user) {
        return request(null, r -> r.getSession().setAttribute(PRINCIPAL_NAME_INDEX_NAME, user));
    }

    /** Handles a request with a cookie or null, and returns the response's cookie or null. */
    Cookie request(Cookie cookie, Consumer<HttpServletRequest> handler) {
        var request = new MockHttpServletRequest();
        var response = new MockHttpServletResponse();
        if (cookie != null) {
            request.setCookies(cookie);
        }
        try {
            context.getBean(SessionRepositoryFilter.class)
                    .doFilter(request, response, (r, _) -> handler.accept((HttpServletRequest) r));
        } catch (IOException | ServletException e) {
            throw new IllegalStateException(e);
        }
        return response.getCookie("SESSION");
    }

    /** Returns an attribute of a cookie's session, or null if there is no such session. */
    Object attribute(Cookie cookie, String name) {
        var value = new AtomicReference<Object>();
        request(
                cookie,
                request -> {
                    HttpSession session = request.getSession(false);
                    value.set(session == null ? null : session.getAttribute(name));
                });
        return value.get();
    }

    /** Returns how many sessions the index has for a user. */
    int sessionCount(String user) {
        return context.getBean(RedisIndexedSessionRepository.class)
                .findByPrincipalName(user)
                .size();
    }

    /** Waits for an event about a user's session. */
    void awaitEvent(Class<? extends AbstractSessionEvent> type, String user) {
        Await.until(() -> assertThat(events).contains(type.getSimpleName() + " " + user));
    }

    /** Waits until events arrive again, after the connection for them has broken. */
    void awaitSubscription() {
        events.clear();
        Await.until(() -> {
            logIn("probe");
            assertThat(events).contains("SessionCreatedEvent probe");
        });
    }

    @Override
    public void close() {
        context.close();
    }
}
