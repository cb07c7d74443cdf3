package io.cairn.system;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.chaos.mutant.Mutant;
import io.cairn.chaos.mutant.Mutants;
import io.cairn.chaos.mutant.Rewriting;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** The chaos tool finds the methods that it mutates by name. This test fails if one of them is renamed. */
@Tag("thorough")
class MutantsTest {
    @TestFactory
    List<DynamicTest> shouldFindTheMethodsOfEveryMutant() {
        return Mutants.all().stream()
                .map(mutant -> DynamicTest.dynamicTest(mutant.name(), () -> check(mutant)))
                .toList();
    }

    /** Most test JVMs verify no bytecode, and would accept any mutant. */
    @Test
    void shouldRunInAJvmThatRejectsInvalidBytecode() {
        String name = "io.cairn.store.Invalid";
        byte[] invalid = ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS)
                .build(
                        ClassDesc.of(name),
                        type -> type.withMethodBody(
                                "returnsAnInt",
                                ConstantDescs.MTD_void,
                                ClassFile.ACC_STATIC,
                                code -> code.iconst_0().ireturn()));

        assertThrows(VerifyError.class, () -> Class.forName(name, true, new Broken(Map.of(name, invalid))));
    }

    private static void check(Mutant mutant) throws ClassNotFoundException {
        Map<String, byte[]> rewritten = new Rewriting(MutantsTest.class.getClassLoader()).of(List.of(mutant));
        assertFalse(rewritten.isEmpty());
        for (String type : rewritten.keySet()) {
            // Initializes the class, which makes the JVM verify all of it.
            assertNotNull(Class.forName(type, true, new Broken(rewritten)));
        }
    }

    /** Loads its own copy of every class that may share a package with a mutated class. */
    private static final class Broken extends ClassLoader {
        private static final List<String> OWN =
                List.of("io.cairn.server.", "io.cairn.consensus.", "io.cairn.store.", "org.apache.ratis.");

        private final Map<String, byte[]> rewritten;

        Broken(Map<String, byte[]> rewritten) {
            super(MutantsTest.class.getClassLoader());
            this.rewritten = rewritten;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            synchronized (getClassLoadingLock(name)) {
                Class<?> known = findLoadedClass(name);
                if (known != null) {
                    return known;
                }
                if (OWN.stream().noneMatch(name::startsWith)) {
                    return super.loadClass(name, resolve);
                }
                byte[] bytes = rewritten.containsKey(name) ? rewritten.get(name) : original(name);
                return defineClass(name, bytes, 0, bytes.length);
            }
        }

        private byte[] original(String name) throws ClassNotFoundException {
            try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (file == null) {
                    throw new ClassNotFoundException(name);
                }
                return file.readAllBytes();
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
