package io.serviceregistry.node.testkit;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.serviceregistry.node.core.command.Command;
import java.util.List;

/** Finds the command classes of all domains, so that a test can check that it covers each of them. */
public final class CommandTypes {
    /** Every class of the main code that implements {@link Command}. */
    public static final List<Class<?>> ALL = new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .importPackages("io.serviceregistry.node.core")
                    .stream()
                    .filter(type -> type.isAssignableTo(Command.class) && !type.isInterface())
                    .<Class<?>>map(JavaClass::reflect)
                    .toList();

    private CommandTypes() {}
}
