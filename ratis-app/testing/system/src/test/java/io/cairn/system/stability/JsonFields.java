package io.cairn.system.stability;

import io.cairn.cli.text.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.objectweb.asm.tree.analysis.Analyzer;
import org.objectweb.asm.tree.analysis.AnalyzerException;
import org.objectweb.asm.tree.analysis.Frame;
import org.objectweb.asm.tree.analysis.SourceInterpreter;
import org.objectweb.asm.tree.analysis.SourceValue;

/**
 * Finds the JSON fields that a command can print, by following its bytecode to the {@code put} methods of {@link Json}.
 * Running the command would miss the fields that appear only in rare states, for example during a snapshot transfer.
 */
final class JsonFields {
    private static final String CLI = "io/cairn/cli/";
    private static final String JSON = Type.getInternalName(Json.class);

    /** The type of a value that is declared as {@code Object}. */
    private static final String UNKNOWN = "any";

    private final Map<String, ClassNode> classes = new HashMap<>();
    private final Set<MethodNode> visited = new HashSet<>();
    private final Set<String> fields = new TreeSet<>();

    private JsonFields() {}

    /** Returns the name and type of each field, at any depth. Names that are computed at run time are left out. */
    static Set<String> of(Class<?> command) throws IOException, AnalyzerException {
        JsonFields search = new JsonFields();
        search.visit(Type.getInternalName(command), JsonFields::isVirtual);
        return search.fields;
    }

    /** Visits the matching methods of a class and of its superclasses. */
    private void visit(String className, Predicate<MethodNode> matching) throws IOException, AnalyzerException {
        if (!className.startsWith(CLI) || className.equals(JSON)) {
            return;
        }
        ClassNode type = load(className);
        for (MethodNode method : type.methods) {
            if (matching.test(method) && visited.add(method)) {
                scan(className, method);
            }
        }
        visit(type.superName, matching);
    }

    private void scan(String className, MethodNode method) throws IOException, AnalyzerException {
        Frame<SourceValue>[] frames = new Analyzer<>(new Origins()).analyze(className, method);
        for (int i = 0; i < frames.length; i++) {
            AbstractInsnNode instruction = method.instructions.get(i);
            if (instruction instanceof MethodInsnNode call) {
                if (call.owner.equals(JSON) && call.name.startsWith("put")) {
                    addField(call, frames[i]);
                }
                follow(call.owner, call.name, call.desc);
            } else if (instruction instanceof InvokeDynamicInsnNode lambda) {
                for (Object argument : lambda.bsmArgs) {
                    if (argument instanceof Handle target) {
                        follow(target.getOwner(), target.getName(), target.getDesc());
                    }
                }
            }
        }
    }

    /** After a constructor call, any instance method may be called through an interface. */
    private void follow(String owner, String name, String descriptor) throws IOException, AnalyzerException {
        visit(
                owner,
                method -> name.equals("<init>")
                        ? isVirtual(method)
                        : method.name.equals(name) && method.desc.equals(descriptor));
    }

    private static boolean isVirtual(MethodNode method) {
        return (method.access & (Opcodes.ACC_STATIC | Opcodes.ACC_PRIVATE)) == 0;
    }

    private void addField(MethodInsnNode put, Frame<SourceValue> frame) {
        SourceValue name = frame.getStack(frame.getStackSize() - 2);
        SourceValue value = frame.getStack(frame.getStackSize() - 1);
        String type = switch (put.name) {
            case "putId", "putBytes" -> "string";
            case "putList" -> "array";
            default ->
                value.insns.stream()
                        .map(JsonFields::jsonType)
                        .sorted()
                        .findFirst()
                        .orElse(UNKNOWN);
        };
        for (AbstractInsnNode source : name.insns) {
            if (source instanceof LdcInsnNode constant) {
                fields.add(constant.cst + " " + type);
            }
        }
    }

    /** Returns the JSON type that {@link Json} writes for the value that an instruction produces. */
    private static String jsonType(AbstractInsnNode source) {
        return switch (javaType(source).replaceFirst(".*/", "")) {
            case "Integer", "Long", "Double", "BigDecimal", "BigInteger" -> "number";
            case "Boolean" -> "boolean";
            case "List", "ArrayList" -> "array";
            case "Json" -> "object";
            case "Object" -> UNKNOWN;
            default -> "string";
        };
    }

    private static String javaType(AbstractInsnNode source) {
        if (source instanceof MethodInsnNode call) {
            return Type.getReturnType(call.desc).getInternalName();
        } else if (source instanceof FieldInsnNode field) {
            return Type.getType(field.desc).getInternalName();
        } else if (source instanceof TypeInsnNode newOrCast) {
            return newOrCast.desc;
        }
        // Of the dynamic calls, only a string concatenation can produce a JSON value.
        return source instanceof LdcInsnNode || source instanceof InvokeDynamicInsnNode ? "String" : "Object";
    }

    private ClassNode load(String className) throws IOException {
        if (!classes.containsKey(className)) {
            ClassNode type = new ClassNode();
            new ClassReader(className).accept(type, ClassReader.SKIP_DEBUG);
            classes.put(className, type);
        }
        return classes.get(className);
    }

    /**
     * Traces a value through local variables to the instructions that produced it. No instruction produces a parameter,
     * so it is represented by a cast to its declared type.
     */
    private static final class Origins extends SourceInterpreter {
        Origins() {
            super(Opcodes.ASM9);
        }

        @Override
        public SourceValue newParameterValue(boolean isInstanceMethod, int local, Type type) {
            return new SourceValue(type.getSize(), new TypeInsnNode(Opcodes.CHECKCAST, type.getInternalName()));
        }

        @Override
        public SourceValue copyOperation(AbstractInsnNode copy, SourceValue value) {
            return value;
        }
    }
}
