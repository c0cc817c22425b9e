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

/** The management beans of a cache, under the names that JCache prescribes. */
final class Beans {

    static final String STATISTICS = "CacheStatistics";
    static final String CONFIGURATION = "CacheConfiguration";

    private static final Pattern RESERVED = Pattern.compile("[,:=\n*?\"]");

    private final Cache<?, ?> cache;

    /** By type. Guarded by this. */
    private final Map<String, ObjectName> registered = new HashMap<>();

    Beans(Cache<?, ?> cache) {
        this.cache = cache;
    }

    /** Registers a bean, or removes it. */
    synchronized void show(String type, Object bean, boolean isShown) {
        MBeanServer server = ManagementFactory.getPlatformMBeanServer();
        try {
            if (isShown) {
                ObjectName name = name(type);
                // A manager with the same URI and another class loader may have one of that name.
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
            // Somebody else has removed it.
        } catch (JMException e) {
            throw new CacheException("cannot register the management of " + cache.getName(), e);
        }
    }

    /** Removes all beans. */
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
