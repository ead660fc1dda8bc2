package io.serviceregistry.node.testkit;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Lists a public Java API, with one line per type, supertype, constructor, method and field. Inherited members are listed under the
 * inheriting type, so a member can move to a supertype without changing the list.
 */
public final class JavaSignatures {
    /** Prefix of the lines for abstract methods. No such line may be added, because existing implementations would lack the method. */
    public static final String TO_IMPLEMENT = "implement ";

    /**
     * Prefix of the lines that list all components of a record, or all subtypes of a sealed type. Record patterns and exhaustive switches
     * stop compiling if such a list changes in any way.
     */
    private static final String SHAPE = "shape ";

    private static final String PROJECT_PREFIX = "io.serviceregistry.";

    private JavaSignatures() {}

    /** Returns the signatures of the public types in a package and its subpackages that match the filter. */
    public static SortedSet<String> of(String packageName, Predicate<Class<?>> wanted) {
        SortedSet<String> lines = new TreeSet<>();
        for (JavaClass each : new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackages(packageName)) {
            if (isVisible(each) && wanted.test(each.reflect())) {
                add(each.reflect(), lines);
            }
        }
        return lines;
    }

    /** Does not load the class, because a hidden one may need an optional library. */
    private static boolean isVisible(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC)
                && type.getEnclosingClass().map(JavaSignatures::isVisible).orElse(true);
    }

    private static void add(Class<?> type, SortedSet<String> lines) {
        String name = type.getName();
        boolean open = !Modifier.isFinal(type.getModifiers()) && !type.isSealed();
        lines.add("type " + name);
        for (Class<?> other : type.getInterfaces()) {
            lines.add("type " + name + " is a " + other.getName());
        }
        if (type.getSuperclass() != null && type.getSuperclass() != Object.class) {
            lines.add("type " + name + " is a " + type.getSuperclass().getName());
        }
        if (type.isRecord()) {
            lines.add(SHAPE
                    + name
                    + Arrays.stream(type.getRecordComponents())
                            .map(RecordComponent::getName)
                            .toList());
        } else if (type.isSealed() && !type.isEnum()) {
            lines.add(SHAPE
                    + name
                    + Arrays.stream(type.getPermittedSubclasses())
                            .map(Class::getName)
                            .sorted()
                            .toList());
        }
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            if (isAccessible(constructor, open)) {
                lines.add("new " + name + parameters(constructor));
            }
        }
        for (Method method : type.getMethods()) {
            add(name, method, open, lines);
        }
        for (Method method : type.getDeclaredMethods()) {
            if (Modifier.isProtected(method.getModifiers())) {
                add(name, method, open, lines);
            }
        }
        for (Field field : type.getFields()) {
            lines.add("field " + name + '.' + field.getName() + ": " + text(field.getGenericType()));
        }
    }

    private static void add(String type, Method method, boolean open, SortedSet<String> lines) {
        if (!method.getDeclaringClass().getName().startsWith(PROJECT_PREFIX)
                || method.isBridge()
                || !isAccessible(method, open)) {
            return;
        }
        String signature =
                type + '.' + method.getName() + parameters(method) + ": " + text(method.getGenericReturnType());
        lines.add((Modifier.isStatic(method.getModifiers()) ? "static " : "call ") + signature);
        Arrays.stream(method.getExceptionTypes())
                .forEach(thrown -> lines.add("throws " + signature + ", " + text(thrown)));
        if (open && Modifier.isAbstract(method.getModifiers())) {
            lines.add(TO_IMPLEMENT + signature);
        }
    }

    private static boolean isAccessible(Executable member, boolean open) {
        return Modifier.isPublic(member.getModifiers()) || open && Modifier.isProtected(member.getModifiers());
    }

    private static String parameters(Executable member) {
        return Arrays.stream(member.getGenericParameterTypes())
                .map(JavaSignatures::text)
                .collect(Collectors.joining(", ", "(", ")"));
    }

    private static String text(Type type) {
        return type.getTypeName();
    }
}
