package dev.logkv.jcache;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.lang.runtime.ObjectMethods;

/**
 * Recognizes the classes whose {@code equals} is known to compare every serialized field. Equal
 * keys of such classes have the same {@link CanonicalForm}, so they need no {@link KeyIndex}.
 */
final class ExactEquals {

    private static final String SPRING_KEY = "org.springframework.cache.interceptor.SimpleKey";

    private static final ClassDesc GENERATOR = ClassDesc.of(ObjectMethods.class.getName());

    private static final ClassValue<Boolean> IS_EXACT =
            new ClassValue<>() {
                @Override
                protected Boolean computeValue(Class<?> type) {
                    return (type.isArray() && type.componentType().isPrimitive())
                            || type == Class.class
                            || type.getPackageName().equals("java.time")
                            || type.getName().equals(SPRING_KEY)
                            || Hibernate.isEntityKey(type)
                            || (type.isRecord() && hasGeneratedEquals(type));
                }
            };

    private ExactEquals() {}

    /** Answers for the class itself. The objects in its fields must be checked separately. */
    static boolean isKnownOf(Class<?> type) {
        return IS_EXACT.get(type);
    }

    /** Reads the class file, because reflection cannot tell who wrote a record's method. */
    private static boolean hasGeneratedEquals(Class<?> record) {
        String file = "/" + record.getName().replace('.', '/') + ".class";
        try (InputStream in = record.getResourceAsStream(file)) {
            return in != null
                    && ClassFile.of().parse(in.readAllBytes()).methods().stream()
                            .filter(method -> method.methodName().equalsString("equals"))
                            .flatMap(method -> method.code().stream())
                            .flatMap(code -> code.elementStream())
                            .anyMatch(element ->
                                    element instanceof InvokeDynamicInstruction call
                                            && call.bootstrapMethod().owner().equals(GENERATOR));
        } catch (IOException | IllegalArgumentException _) {
            return false; // the index is right for any class
        }
    }
}
