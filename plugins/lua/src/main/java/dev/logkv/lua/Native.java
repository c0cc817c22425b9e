package dev.logkv.lua;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_DOUBLE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.util.Arrays;

/**
 * Calls C functions, and reads their memory. Pointers are {@code long} values.
 *
 * <p>On the supported platforms, the first four integer or pointer arguments are passed in
 * registers, and a function ignores those that it does not declare. So one method handle serves
 * nearly all functions. The caller narrows the result to the declared type.
 */
@SuppressWarnings("restricted") // the purpose of this module
final class Native {
    /** The address space of the process. */
    static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

    private static final Linker LINKER = Linker.nativeLinker();
    private static final FunctionDescriptor WORDS =
            FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);

    /**
     * The linker option that speeds up a native call by skipping the JVM's thread state transition.
     * Such a call must be short, and must not call Java.
     */
    private static final Linker.Option LEAF = Linker.Option.critical(false);

    private static final MethodHandle CALL = LINKER.downcallHandle(WORDS, LEAF);
    private static final MethodHandle ENTER = LINKER.downcallHandle(WORDS);
    private static final MethodHandle TO_DOUBLE =
            LINKER.downcallHandle(FunctionDescriptor.of(JAVA_DOUBLE, JAVA_LONG, JAVA_LONG), LEAF);
    private static final MethodHandle WITH_DOUBLE =
            LINKER.downcallHandle(FunctionDescriptor.ofVoid(JAVA_LONG, JAVA_DOUBLE), LEAF);
    private static final MethodHandle WITH_BYTES =
            LINKER.downcallHandle(
                    FunctionDescriptor.ofVoid(JAVA_LONG, ADDRESS, JAVA_LONG),
                    Linker.Option.critical(true));

    private Native() {}

    static MemorySegment lua(String name) {
        return NativeLibrary.load().findOrThrow(name);
    }

    static MemorySegment libc(String name) {
        return LINKER.defaultLookup().findOrThrow(name);
    }

    static long call(MemorySegment function, long a) {
        return call(function, a, 0, 0, 0);
    }

    static long call(MemorySegment function, long a, long b) {
        return call(function, a, b, 0, 0);
    }

    static long call(MemorySegment function, long a, long b, long c) {
        return call(function, a, b, c, 0);
    }

    /** Calls a function that is short and does not call Java. */
    static long call(MemorySegment function, long a, long b, long c, long d) {
        try {
            return (long) CALL.invokeExact(function, a, b, c, d);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** Calls a function that may take long, or call Java. */
    static long enter(MemorySegment function, long a, long b, long c, long d) {
        try {
            return (long) ENTER.invokeExact(function, a, b, c, d);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    static double callForDouble(MemorySegment function, long a, long b) {
        try {
            return (double) TO_DOUBLE.invokeExact(function, a, b);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    static void callWithDouble(MemorySegment function, long a, double b) {
        try {
            WITH_DOUBLE.invokeExact(function, a, b);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /**
     * Calls a function with {@code a}, followed by the address and length of a segment, which may
     * be on the heap.
     */
    static void callWithBytes(MemorySegment function, long a, MemorySegment bytes) {
        try {
            WITH_BYTES.invokeExact(function, a, bytes, bytes.byteSize());
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /**
     * Returns a C function that calls a method, whose parameters and result are all {@code long}.
     * The method must not throw.
     */
    static long callback(
            MethodHandles.Lookup lookup, Object target, String method, int arity, Arena arena) {
        MemoryLayout[] parameters = new MemoryLayout[arity];
        Arrays.fill(parameters, JAVA_LONG);
        FunctionDescriptor type = FunctionDescriptor.of(JAVA_LONG, parameters);
        try {
            MethodHandle handle = lookup.bind(target, method, type.toMethodType());
            return LINKER.upcallStub(handle, type, arena).address();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(method, e);
        }
    }

    /** Reads a string that ends with a zero byte. */
    static String string(long address) {
        return MEMORY.getString(address, ISO_8859_1);
    }

    /** Rethrows an error; returns anything else as an unchecked exception. */
    static RuntimeException unchecked(Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        return failure instanceof RuntimeException e ? e : new IllegalStateException(failure);
    }
}
