package dev.logkv.tests.fault;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeElement;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.NewMultiArrayInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.NewPrimitiveArrayInstruction;
import java.lang.classfile.instruction.NewReferenceArrayInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Throws {@code OutOfMemoryError} at the engine's n-th heap allocation, and optionally at the next
 * few, which hits the error handlers too. It instruments the engine's bytecode with a hook before
 * each allocating instruction and each JDK call that may allocate, such as those of collections and
 * futures, and before each call that may start a thread.
 *
 * <p>Not thread-safe. The state is static, so only one instance per class loader can be active.
 */
public final class HeapFaults {

    private static final ClassDesc SELF = ClassDesc.of(HeapFaults.class.getName());
    private static final int PLACES_MAX = 5;
    private static final MethodTypeDesc NOTHING = MethodTypeDesc.of(ConstantDescs.CD_void);

    /** The methods of collections that do not allocate. */
    private static final Set<String> FREE =
            Set.of(
                    "isEmpty",
                    "size",
                    "get",
                    "getFirst",
                    "getLast",
                    "peek",
                    "poll",
                    "contains",
                    "clear",
                    "remove",
                    "removeFirst",
                    "removeLast");

    private static long calls;
    private static long failFrom;
    private static long failTo;
    private static boolean armed;
    private static final List<String> places = new ArrayList<>();

    private final long nth;
    private final int inRow;

    private HeapFaults(long nth, int inRow) {
        this.nth = nth;
        this.inRow = inRow;
    }

    /**
     * Fails {@code inRow} consecutive allocations, starting with the {@code nth}, counted from 1.
     */
    public static HeapFaults from(long nth, int inRow) {
        calls = 0;
        failFrom = nth;
        failTo = nth + inRow;
        places.clear();
        return new HeapFaults(nth, inRow);
    }

    /** Called before every allocation. */
    public static void allocate() {
        if (armed) {
            calls++;
            if (calls >= failFrom && calls < failTo) {
                if (places.size() < PLACES_MAX) {
                    places.add(place());
                }
                throw new OutOfMemoryError("injected");
            }
        }
    }

    /** Returns the number of allocations since the faults were set. */
    static long count() {
        return calls;
    }

    private static String place() {
        return StackWalker.getInstance()
                .walk(frames ->
                        frames.skip(2)
                                .limit(3)
                                .map(StackWalker.StackFrame::toStackTraceElement)
                                .map(StackTraceElement::toString)
                                .collect(Collectors.joining(" < ")));
    }

    /** Returns an engine class, instrumented to call {@link #allocate}. */
    public static byte[] instrument(byte[] bytes) {
        ClassFile classFile = ClassFile.of();
        return classFile.transformClass(
                classFile.parse(bytes),
                ClassTransform.transformingMethodBodies((builder, element) -> {
                    if (allocates(element)) {
                        builder.invokestatic(SELF, "allocate", NOTHING);
                    }
                    builder.with(element);
                }));
    }

    private static boolean allocates(CodeElement element) {
        return switch (element) {
            case NewObjectInstruction ignored -> true;
            case NewPrimitiveArrayInstruction ignored -> true;
            case NewReferenceArrayInstruction ignored -> true;
            case NewMultiArrayInstruction ignored -> true;
            case InvokeDynamicInstruction ignored -> true;
            case InvokeInstruction call ->
                    !call.name().equalsString(ConstantDescs.INIT_NAME)
                            && mayAllocate(
                                    call.owner().asInternalName(), call.name().stringValue());
            default -> false;
        };
    }

    private static boolean mayAllocate(String owner, String method) {
        return switch (owner) {
            case "java/util/concurrent/CompletableFuture" ->
                    !method.equals("complete") && !method.equals("isDone");
            // The engine declares an ArrayList where it ensures the capacity first.
            case "java/util/ArrayList" -> !method.equals("add") && !FREE.contains(method);
            case "java/util/List",
                    "java/util/Set",
                    "java/util/Queue",
                    "java/util/Deque",
                    "java/util/Map",
                    "java/util/HashMap" ->
                    !FREE.contains(method);
            case "java/lang/foreign/MemorySegment" ->
                    method.equals("asSlice") || method.equals("ofArray");
            case "java/util/Arrays" -> method.startsWith("copyOf");
            case "java/lang/String" -> method.startsWith("format");
            // These may have to start a thread.
            case "dev/logkv/engine/base/task/Scheduler" ->
                    Set.of("call", "detach", "start", "startConfined", "standBy").contains(method);
            default -> owner.startsWith("java/util/stream/") || owner.startsWith("[");
        };
    }

    void arm() {
        armed = true;
    }

    void disarm() {
        armed = false;
    }

    /** Returns whether files may leak, because the cleanup after one failure can hit another. */
    boolean mayLeak() {
        return inRow > 1;
    }

    @Override
    public String toString() {
        return "%s allocations of the heap from %s on fail, at %s".formatted(inRow, nth, places);
    }
}
