package dev.logkv.benchmarks.shape;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.util.Map;
import java.util.Set;

/**
 * Loads a second copy of LogKV and of the shapes, in which the methods that look at one entry call
 * {@link WorkCounter#visit}. The engine itself needs no counter on its hot paths that way.
 */
final class CountingLoader extends ClassLoader {

    /** By class, the names of the counted methods. All overloads count. */
    private static final Map<String, Set<String>> COUNTED =
            Map.of(
                    "dev.logkv.engine.base.entry.Operation", Set.of("at", "isOn"),
                    "dev.logkv.engine.base.entry.BucketKey", Set.of("compareTo"),
                    "dev.logkv.engine.memtable.MemtableLayout", Set.of("get"));

    /** The types through which a test talks to the copy. */
    private static final Set<String> SHARED =
            Set.of(WorkMeter.class.getName(), WorkMeter.Work.class.getName());

    private CountingLoader() {
        super(CountingLoader.class.getClassLoader());
    }

    /** Returns a meter that runs an instrumented engine; fails if a counted method is missing. */
    static WorkMeter newMeter() throws ReflectiveOperationException {
        var loader = new CountingLoader();
        for (String name : COUNTED.keySet()) {
            loader.loadClass(name);
        }
        return loader.loadClass(InlineWorkMeter.class.getName())
                .asSubclass(WorkMeter.class)
                .getConstructor()
                .newInstance();
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("dev.logkv.") || SHARED.contains(name)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = in.readAllBytes();
            for (String method : COUNTED.getOrDefault(name, Set.of())) {
                bytes = instrument(ClassFile.of().parse(bytes), method);
            }
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static byte[] instrument(ClassModel model, String name) {
        if (model.methods().stream()
                .noneMatch(m -> m.methodName().equalsString(name) && m.code().isPresent())) {
            throw new IllegalStateException(
                    "%s has no method %s; count the method that replaced it"
                            .formatted(model.thisClass().asInternalName(), name));
        }
        return ClassFile.of()
                .transformClass(
                        model,
                        ClassTransform.transformingMethodBodies(
                                method -> method.methodName().equalsString(name), new CountCall()));
    }

    private static final class CountCall implements CodeTransform {

        @Override
        public void atStart(CodeBuilder code) {
            code.invokestatic(
                    ClassDesc.of(WorkCounter.class.getName()), "visit", ConstantDescs.MTD_void);
        }

        @Override
        public void accept(CodeBuilder code, CodeElement element) {
            code.with(element);
        }
    }
}
