package io.serviceregistry.cli;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Merges the class path into the jar from which {@code bin/class-archive} creates the archive of {@code registryctl}. A JVM opens every jar
 * of its archive before the program starts, which takes more than a millisecond for each.
 */
final class ClassPathMerger {
    private static final ClassFile CLASS_FILES = ClassFile.of(
            ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
            ClassFile.ClassHierarchyResolverOption.of(
                    ClassHierarchyResolver.ofResourceParsing(ClassLoader.getSystemClassLoader())));

    private static final ClassTransform TO_JAVA_6 = ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
            .andThen((builder, element) -> builder.with(
                    element instanceof ClassFileVersion ? ClassFileVersion.of(ClassFile.JAVA_6_VERSION, 0) : element));

    private static final ClassTransform WITHOUT_METHODS = ClassTransform.dropping(MethodModel.class::isInstance);

    private ClassPathMerger() {}

    /** Writes the jar that the only argument names. */
    public static void main(String[] args) throws IOException {
        merge(List.of(System.getProperty("java.class.path").split(File.pathSeparator)), Path.of(args[0]));
    }

    /** Keeps what a class loader of this JVM would find: the first entry of each name, and the service providers of all jars. */
    static void merge(List<String> jars, Path target) throws IOException {
        Set<String> written = new HashSet<>(Set.of(JarFile.MANIFEST_NAME, "module-info.class"));
        Map<String, ByteArrayOutputStream> services = new TreeMap<>();
        try (ZipOutputStream merged = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
            merged.setLevel(Deflater.BEST_SPEED);
            for (String path : jars) {
                try (JarFile jar = new JarFile(new File(path), false, JarFile.OPEN_READ, Runtime.version())) {
                    for (JarEntry entry : jar.versionedStream()
                            .filter(each -> !each.isDirectory())
                            .toList()) {
                        String name = entry.getName();
                        byte[] content = jar.getInputStream(entry).readAllBytes();
                        if (name.startsWith("META-INF/services/")) {
                            ByteArrayOutputStream providers =
                                    services.computeIfAbsent(name, _ -> new ByteArrayOutputStream());
                            providers.write(content);
                            providers.write('\n');
                        } else if (written.add(name)) {
                            merged.putNextEntry(new ZipEntry(name));
                            merged.write(name.endsWith(".class") ? archivable(content) : content);
                        }
                    }
                }
            }
            for (Map.Entry<String, ByteArrayOutputStream> service : services.entrySet()) {
                merged.putNextEntry(new ZipEntry(service.getKey()));
                service.getValue().writeTo(merged);
            }
        }
    }

    /** Rewrites a class that the JVM would leave out of the archive, and would therefore load and verify at each start. */
    private static byte[] archivable(byte[] classFile) {
        ClassModel model = CLASS_FILES.parse(classFile);
        String name = model.thisClass().asInternalName().replace('/', '.');
        // Netty's classes for OpenSSL and Conscrypt cannot run without these libraries, but the classes for the JDK's
        // TLS refer to them.
        if (name.startsWith("io.netty.handler.ssl.") && !canLink(name)) {
            return CLASS_FILES.transformClass(model, WITHOUT_METHODS);
        }
        // The JVM archives no class of Java 5, as picocli's are.
        return model.majorVersion() < ClassFile.JAVA_6_VERSION
                ? CLASS_FILES.transformClass(model, TO_JAVA_6)
                : classFile;
    }

    /** Reflection links a class without initializing it. */
    private static boolean canLink(String name) {
        try {
            var unused = Class.forName(name, false, ClassLoader.getSystemClassLoader())
                    .getFields();
            return true;
        } catch (ClassNotFoundException | NoClassDefFoundError e) {
            return false;
        }
    }
}
