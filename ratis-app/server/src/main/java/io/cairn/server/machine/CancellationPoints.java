package io.cairn.server.machine;

import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Rewrites a class so that each method, each backward jump and each element of a stream calls {@link MachineThread#check}. The calls neither change the operand stack nor add a branch, so the frames of the class stay valid.
 */
final class CancellationPoints extends MethodVisitor {
    private static final String THREAD = Type.getInternalName(MachineThread.class);

    private static final Pattern STREAM = Pattern.compile("Ljava/util/stream/(Int|Long|Double)?Stream;");

    private final Set<Label> passed = new HashSet<>();

    private CancellationPoints(MethodVisitor next) {
        super(Opcodes.ASM9, next);
    }

    /**
     * Returns the class with cancellation points and {@link AllocationChecks} added. Returns the class unchanged if it
     * is too new for ASM, or if a method would become too large.
     */
    static byte[] addTo(byte[] classFile) {
        try {
            ClassWriter writer = new ClassWriter(0);
            new ClassReader(classFile)
                    .accept(
                            new ClassVisitor(Opcodes.ASM9, writer) {
                                @Override
                                public MethodVisitor visitMethod(
                                        int access,
                                        String name,
                                        String descriptor,
                                        String signature,
                                        String[] exceptions) {
                                    return new CancellationPoints(new AllocationChecks(
                                            super.visitMethod(access, name, descriptor, signature, exceptions)));
                                }
                            },
                            0);
            return writer.toByteArray();
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            return classFile;
        }
    }

    @Override
    public void visitCode() {
        super.visitCode();
        addCheck();
    }

    @Override
    public void visitLabel(Label label) {
        passed.add(label);
        super.visitLabel(label);
    }

    @Override
    public void visitJumpInsn(int opcode, Label target) {
        if (passed.contains(target)) {
            addCheck();
        }
        super.visitJumpInsn(opcode, target);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        String result = Type.getReturnType(descriptor).getDescriptor();
        boolean isIntermediate = opcode == Opcodes.INVOKEINTERFACE
                && STREAM.matcher("L" + owner + ";").matches();
        if (owner.startsWith("java/")
                && !isIntermediate
                && STREAM.matcher(result).matches()) {
            super.visitMethodInsn(Opcodes.INVOKESTATIC, THREAD, "checked", "(" + result + ")" + result, false);
        }
    }

    private void addCheck() {
        super.visitMethodInsn(Opcodes.INVOKESTATIC, THREAD, "check", "()V", false);
    }
}
