package dev.logkv.kafka.streams;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.util.function.Predicate;

/** Loads this module and Kafka Streams again, as if the class path lacked some classes. */
final class IsolatedClassLoader extends ClassLoader {

    private final Predicate<String> isMissing;

    IsolatedClassLoader(Predicate<String> isMissing) {
        super(IsolatedClassLoader.class.getClassLoader());
        this.isMissing = isMissing;
    }

    /** Replaces a class that was not loaded yet with one that has no members. */
    void defineEmpty(String name) {
        byte[] bytes =
                ClassFile.of()
                        .build(ClassDesc.of(name), type -> type.withFlags(ClassFile.ACC_PUBLIC));
        defineClass(name, bytes, 0, bytes.length);
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
            throws ClassNotFoundException {
        if (isMissing.test(name)) {
            throw new ClassNotFoundException(name);
        }
        if (!name.startsWith("dev.logkv.kafka.") && !name.startsWith("org.apache.kafka.streams.")) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
