package dev.logkv.tests.space;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.fs.StoreFile;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/**
 * A wrapper around the real file system that imitates a copy-on-write one, where space cannot be
 * reserved. Allocation only extends the file sparsely, so space is consumed by the later write. On
 * a full disk, the kernel then raises the same signal or error as on a copy-on-write file system.
 */
final class UnreservedFileSystem {

    private UnreservedFileSystem() {}

    static FileSystem open() {
        return (FileSystem) wrap(new DiskFileSystem());
    }

    private static Object wrap(Object real) {
        return switch (real) {
            case FileSystem ignored -> proxy(FileSystem.class, real);
            case Directory ignored -> proxy(Directory.class, real);
            case StoreFile ignored -> proxy(StoreFile.class, real);
            case null, default -> real;
        };
    }

    private static Object proxy(Class<?> type, Object real) {
        InvocationHandler handler =
                (ignored, method, arguments) -> {
                    if (method.getName().equals("allocate")) {
                        StoreFile file = (StoreFile) real;
                        file.extend(Math.max(file.size(), (long) arguments[1]));
                        return null;
                    }
                    try {
                        return wrap(method.invoke(real, arguments));
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                };
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
    }
}
