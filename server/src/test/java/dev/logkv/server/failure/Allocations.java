package dev.logkv.server.failure;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeElement;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.NewPrimitiveArrayInstruction;
import java.lang.classfile.instruction.NewReferenceArrayInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Loads a copy of the server in which allocations can fail: its own, and those of the usual methods
 * of collections. The engine and Netty are not affected.
 */
public final class Allocations extends ClassLoader {
    private static final String SERVER = "dev.logkv.server.";
    private static final ClassDesc SELF = ClassDesc.of(Allocations.class.getName());
    private static final Set<String> ALLOCATING =
            Set.of(
                    "add",
                    "put",
                    "copyOf",
                    "copyOfRange",
                    "computeIfAbsent",
                    "toList",
                    "removeIf",
                    "toByteArray",
                    "schedule",
                    "log");

    private static final AtomicLong COUNT = new AtomicLong();
    private static volatile long first;
    private static volatile long end;

    private final ClassFile classFiles =
            ClassFile.of(
                    ClassFile.ClassHierarchyResolverOption.of(
                            ClassHierarchyResolver.ofClassLoading(
                                    Allocations.class.getClassLoader())));

    Allocations() {
        super(Allocations.class.getClassLoader());
    }

    /** Returns the number of allocations that the server's threads have attempted. */
    public static long count() {
        return COUNT.get();
    }

    /** Fails some allocations in a row, after some that succeed. */
    public static void fail(long after, long failures) {
        end = 0;
        first = COUNT.get() + after;
        end = first + failures;
    }

    /** Precedes each allocation. A class whose initializer has failed could never be used again. */
    public static void allocate() {
        if (Thread.currentThread().getName().startsWith("logkv-")) {
            long number = COUNT.getAndIncrement();
            if (number < end
                    && number >= first
                    && StackWalker.getInstance()
                            .walk(frames ->
                                    frames.noneMatch(
                                            frame -> frame.getMethodName().equals("<clinit>")))) {
                throw new OutOfMemoryError("Java heap space");
            }
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(SERVER) || name.equals(Allocations.class.getName())) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (InputStream in =
                Allocations.class.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes =
                    classFiles.transformClass(
                            classFiles.parse(in.readAllBytes()),
                            ClassTransform.transformingMethodBodies((code, element) -> {
                                if (allocates(element)) {
                                    code.invokestatic(SELF, "allocate", ConstantDescs.MTD_void);
                                }
                                code.with(element);
                            }));
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static boolean allocates(CodeElement element) {
        return switch (element) {
            case NewObjectInstruction _,
                    NewPrimitiveArrayInstruction _,
                    NewReferenceArrayInstruction _ ->
                    true;
            case InvokeDynamicInstruction call ->
                    call.typeSymbol().parameterCount() > 0
                            && !call.typeSymbol().returnType().isPrimitive();
            case InvokeInstruction call ->
                    call.owner().asInternalName().startsWith("java/")
                            && !call.owner().asInternalName().contains("/atomic/")
                            && ALLOCATING.contains(call.name().stringValue());
            default -> false;
        };
    }
}
