package dev.logkv.jcache;

import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/** Registers a cache's MBeans under the object names that JCache specifies. Thread-safe. */
final class Beans {

    static final String STATISTICS = "CacheStatistics";
    static final String CONFIGURATION = "CacheConfiguration";

    private static final Pattern RESERVED = Pattern.compile("[,:=\n*?\"]");

    private final Cache<?, ?> cache;

    /** The names of the registered beans, by bean type. Guarded by this. */
    private final Map<String, ObjectName> registered = new HashMap<>();

    Beans(Cache<?, ?> cache) {
        this.cache = cache;
    }

    /** Registers the bean, or unregisters it if {@code isShown} is false. */
    synchronized void show(String type, Object bean, boolean isShown) {
        MBeanServer server = ManagementFactory.getPlatformMBeanServer();
        try {
            if (isShown) {
                ObjectName name = name(type);
                // A manager with the same URI and another class loader may have registered this
                // name.
                if (!server.isRegistered(name)) {
                    server.registerMBean(bean, name);
                    registered.put(type, name);
                }
            } else {
                ObjectName name = registered.remove(type);
                if (name != null) {
                    server.unregisterMBean(name);
                }
            }
        } catch (InstanceNotFoundException e) {
            // Already unregistered by other code.
        } catch (JMException e) {
            throw new CacheException(
                    "cannot register or unregister an MBean of the cache " + cache.getName(), e);
        }
    }

    /** Unregisters all beans. */
    void close() {
        for (String type : List.of(STATISTICS, CONFIGURATION)) {
            show(type, this, /* isShown= */ false);
        }
    }

    private ObjectName name(String type) throws JMException {
        return new ObjectName(
                "javax.cache:type="
                        + type
                        + ",CacheManager="
                        + safe(cache.getCacheManager().getURI().toString())
                        + ",Cache="
                        + safe(cache.getName()));
    }

    private static String safe(String name) {
        return RESERVED.matcher(name).replaceAll(".");
    }
}
