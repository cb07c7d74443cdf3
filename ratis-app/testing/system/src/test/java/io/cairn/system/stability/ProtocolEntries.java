package io.cairn.system.stability;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.cairn.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the methods, fields and enum values of a module's .proto files, from the descriptors that protoc generated. */
final class ProtocolEntries {
    private static final Pattern JAVA_PACKAGE = Pattern.compile("option java_package = \"(.*)\"");

    private final List<String> entries = new ArrayList<>();

    private ProtocolEntries() {}

    static List<String> of(String module) throws IOException, ReflectiveOperationException {
        ProtocolEntries protocol = new ProtocolEntries();
        try (Stream<Path> files = Files.list(Checkout.ROOT.resolve(module).resolve("src/main/protobuf"))) {
            for (Path file : files.toList()) {
                protocol.add(descriptor(file));
            }
        }
        return protocol.entries;
    }

    /** For machine_admin.proto, protoc generates MachineAdmin, or MachineAdminOuterClass if that name is taken. */
    private static FileDescriptor descriptor(Path file) throws IOException, ReflectiveOperationException {
        String javaPackage = JAVA_PACKAGE
                .matcher(Files.readString(file))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        String name = javaPackage + "."
                + Pattern.compile("(^|_|(?<=\\d))([a-z])")
                        .matcher(file.getFileName().toString().replace(".proto", ""))
                        .replaceAll(word -> word.group(2).toUpperCase(Locale.ROOT));
        Class<?> generated;
        try {
            generated = Class.forName(name + "OuterClass");
        } catch (ClassNotFoundException nameWasFree) {
            generated = Class.forName(name);
        }
        return (FileDescriptor) generated.getMethod("getDescriptor").invoke(null);
    }

    private void add(FileDescriptor file) {
        file.getServices().forEach(service -> service.getMethods().forEach(this::add));
        file.getMessageTypes().forEach(this::add);
        file.getEnumTypes().forEach(this::add);
    }

    private void add(MethodDescriptor method) {
        entries.add("rpc %s(%s%s) returns (%s%s)"
                .formatted(
                        method.getFullName(),
                        method.isClientStreaming() ? "stream " : "",
                        method.getInputType().getFullName(),
                        method.isServerStreaming() ? "stream " : "",
                        method.getOutputType().getFullName()));
    }

    private void add(Descriptor message) {
        message.getFields().forEach(this::add);
        message.getNestedTypes().forEach(this::add);
        message.getEnumTypes().forEach(this::add);
    }

    private void add(FieldDescriptor field) {
        entries.add(
                "field " + field.getFullName() + " = " + field.getNumber() + " " + cardinality(field) + type(field));
    }

    private void add(EnumDescriptor type) {
        type.getValues()
                .forEach(value ->
                        entries.add("enum " + type.getFullName() + "." + value.getName() + " = " + value.getNumber()));
    }

    private static String cardinality(FieldDescriptor field) {
        OneofDescriptor oneof = field.getRealContainingOneof();
        if (oneof != null) {
            return "oneof(" + oneof.getName() + ") ";
        }
        if (field.isRepeated()) {
            return "repeated ";
        }
        return field.toProto().getProto3Optional() ? "optional " : "";
    }

    private static String type(FieldDescriptor field) {
        return switch (field.getType()) {
            case MESSAGE -> field.getMessageType().getFullName();
            case ENUM -> field.getEnumType().getFullName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    }
}
