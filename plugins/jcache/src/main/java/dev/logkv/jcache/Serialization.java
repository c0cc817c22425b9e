package dev.logkv.jcache;

import dev.logkv.Codec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.NotSerializableException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.ObjectStreamConstants;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The default codec, which uses Java serialization.
 *
 * @param classLoader resolves the classes
 * @param filter restricts deserialization in addition to the JVM-wide filter; null for none
 * @param isForKeys whether equal objects within a value are written as one shared object
 */
record Serialization(ClassLoader classLoader, @Nullable ObjectInputFilter filter, boolean isForKeys)
        implements Codec<Object> {

    static boolean isOfJdk(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
    }

    /** Whether deserialization may reject a class. */
    boolean isFiltered() {
        return filter != null || ObjectInputFilter.Config.getSerialFilter() != null;
    }

    /**
     * Copies an object from bytes that this process has just written, and that therefore need no
     * filter.
     */
    Object copy(byte[] bytes) {
        return new Serialization(classLoader, null, isForKeys).decode(bytes);
    }

    @Override
    public byte[] encode(Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try (ObjectOutputStream out =
                isForKeys ? new KeyOutput(bytes) : new ObjectOutputStream(bytes)) {
            out.writeObject(value);
        } catch (NotSerializableException e) {
            throw new IllegalArgumentException(
                    e.getMessage()
                            + " is not Serializable: make it Serializable, or give the cache a"
                            + " codec with"
                            + " LogKVConfiguration",
                    e);
        } catch (IOException e) {
            throw new IllegalArgumentException("it cannot be serialized: " + e, e);
        }
        return bytes.toByteArray();
    }

    @Override
    public Object decode(byte[] bytes) {
        Map<Class<?>, ObjectStreamClass> classes = new HashMap<>();
        Object object = read(bytes, classes);
        Class<?> changed = ChangedClasses.find(classes);
        if (changed != null) {
            throw new IllegalArgumentException(
                    "its class has changed: " + changed.getName() + " has different fields now");
        }
        return object;
    }

    private Object read(byte[] bytes, Map<Class<?>, ObjectStreamClass> classes) {
        List<String> rejected = new ArrayList<>();
        try (ObjectInputStream in = new Input(bytes, classes, rejected)) {
            return in.readObject();
        } catch (ClassNotFoundException e) {
            throw new IllegalArgumentException("cannot find the class " + e.getMessage(), e);
        } catch (InvalidClassException e) {
            throw new IllegalArgumentException(
                    rejected.isEmpty()
                            ? "its class has changed: " + e.getMessage()
                            : LogKVCachingProvider.SERIAL_FILTER
                                    + " or jdk.serialFilter rejects it: "
                                    + rejected.getFirst(),
                    e);
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(
                    isSerialized(bytes)
                            ? "it cannot be deserialized: " + e
                            : "it was not written by Java serialization; was the cache written with"
                                    + " a codec?",
                    e);
        }
    }

    private static boolean isSerialized(byte[] bytes) {
        return bytes.length >= Short.BYTES
                && ByteBuffer.wrap(bytes).getShort() == ObjectStreamConstants.STREAM_MAGIC;
    }

    /**
     * Writes equal objects as one shared object. Serialization writes a repeated object as a back
     * reference, so the bytes would otherwise depend on object identity.
     */
    private static final class KeyOutput extends ObjectOutputStream {

        private final Map<Object, Object> written = new HashMap<>();

        KeyOutput(OutputStream out) throws IOException {
            super(out);
            enableReplaceObject(true);
        }

        @Override
        protected Object replaceObject(Object part) {
            Object first = written.putIfAbsent(part, part);
            return first != null && first.getClass() == part.getClass() ? first : part;
        }
    }

    private final class Input extends ObjectInputStream {

        private final Map<Class<?>, ObjectStreamClass> classes;

        /**
         * Creates a stream that applies both the cache's and the JVM's deserialization filter.
         *
         * @param classes receives the classes in the stream
         * @param rejected receives the reason for a filter's rejection, which the exception omits
         */
        Input(byte[] bytes, Map<Class<?>, ObjectStreamClass> classes, List<String> rejected)
                throws IOException {
            super(new ByteArrayInputStream(bytes));
            this.classes = classes;
            ObjectInputFilter ofJvm = ObjectInputFilter.Config.getSerialFilter();
            ObjectInputFilter both =
                    filter == null ? ofJvm : ObjectInputFilter.merge(filter, ofJvm);
            if (both != null) {
                setObjectInputFilter(info -> {
                    ObjectInputFilter.Status status = both.checkInput(info);
                    if (status == ObjectInputFilter.Status.REJECTED) {
                        Class<?> type = info.serialClass();
                        rejected.add(type == null ? "a limit is exceeded" : type.getTypeName());
                    }
                    return status;
                });
            }
        }

        @Override
        protected Class<?> resolveClass(ObjectStreamClass description)
                throws IOException, ClassNotFoundException {
            Class<?> type;
            try {
                type = Class.forName(description.getName(), false, classLoader);
            } catch (ClassNotFoundException e) {
                type = resolveElsewhere(description);
            }
            classes.put(type, description);
            return type;
        }

        /**
         * Falls back to other class loaders. In a container, the caller's classes may be invisible
         * to this module.
         */
        private Class<?> resolveElsewhere(ObjectStreamClass description)
                throws IOException, ClassNotFoundException {
            try {
                return super.resolveClass(description); // resolves primitive types
            } catch (ClassNotFoundException e) {
                ClassLoader callers = Thread.currentThread().getContextClassLoader();
                return Class.forName(description.getName(), false, callers);
            }
        }
    }
}
