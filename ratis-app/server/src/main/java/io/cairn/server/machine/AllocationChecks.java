package io.cairn.server.machine;

import java.util.regex.Pattern;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Rewrites a method so that it calls {@link MachineThread#checkAllocation} before it creates an array, or passes a
 * capacity to the JDK. A capacity that comes from a client, such as a page size, could otherwise take nearly all of the free heap, so that the peer runs out of it. An allocation that fails needs no check, because it fails only its call. The calls leave the operand stack as it was and add no branch, so the frames of the class stay
 * valid.
 */
final class AllocationChecks extends MethodVisitor {
    private static final String THREAD = Type.getInternalName(MachineThread.class);

    /** The size of a reference with compressed pointers, which every heap below 32 GiB uses. */
    private static final int REFERENCE_BYTES = 4;

    /** The maximum number of slots that a check pushes onto the operand stack. */
    private static final int STACK_SLOTS = 3;

    /** The type descriptors of the array elements, indexed by the operand of NEWARRAY minus T_BOOLEAN (JVMS 6.5). */
    private static final String PRIMITIVES = "ZCFDBSIJ";

    /**
     * Matches the JDK methods, written as owner, name and descriptor, whose last argument is a number of references to
     * allocate.
     */
    private static final Pattern COLLECTION_CAPACITY = Pattern.compile(
            "java/util/(concurrent/)?(atomic/)?\\w*(List|Map|Set|Queue|Deque|Vector|Hashtable|Array)(?<!BitSet|LinkedBlockingQueue|LinkedBlockingDeque)"
                    + "\\.(<init>|ensureCapacity|setSize|new\\w+)\\(I\\).*");

    /** Matches the JDK methods whose argument is a number of bytes or characters to allocate. */
    private static final Pattern BUFFER_CAPACITY = Pattern.compile(
            "java/(lang/String(Builder|Buffer)|io/(ByteArrayOutputStream|CharArrayWriter|StringWriter)|nio/\\w+Buffer)\\.(<init>|ensureCapacity|setLength|allocate)\\(I\\).*");

    /** Matches the JDK constructors whose capacity argument is followed by a load factor or a comparator. */
    private static final Pattern CAPACITY_FIRST =
            Pattern.compile("java/util/(concurrent/)?\\w+(Map|Set|Queue)\\.<init>\\(I(F|Ljava/util/Comparator;)\\)V");

    AllocationChecks(MethodVisitor next) {
        super(Opcodes.ASM9, next);
    }

    @Override
    public void visitIntInsn(int opcode, int operand) {
        if (opcode == Opcodes.NEWARRAY) {
            checkTop(elementBytes(PRIMITIVES.charAt(operand - Opcodes.T_BOOLEAN)));
        }
        super.visitIntInsn(opcode, operand);
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        if (opcode == Opcodes.ANEWARRAY) {
            checkTop(REFERENCE_BYTES);
        }
        super.visitTypeInsn(opcode, type);
    }

    @Override
    public void visitMultiANewArrayInsn(String descriptor, int dimensions) {
        if (dimensions > 1) {
            super.visitInsn(Opcodes.DUP2);
            super.visitIntInsn(Opcodes.BIPUSH, elementBytes(descriptor.charAt(dimensions)));
            super.visitMethodInsn(Opcodes.INVOKESTATIC, THREAD, "checkAllocation", "(III)V", false);
        }
        super.visitMultiANewArrayInsn(descriptor, dimensions);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        if (owner.startsWith("java/") && (descriptor.contains("I)") || descriptor.startsWith("(I"))) {
            check(owner + "." + name + descriptor);
        }
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }

    private void check(String method) {
        String copyOf = "java/util/Arrays.copyOf([";
        if (method.startsWith(copyOf)) {
            checkTop(elementBytes(method.charAt(copyOf.length())));
        } else if (method.startsWith("java/lang/String.repeat(")) {
            super.visitInsn(Opcodes.DUP2);
            super.visitMethodInsn(Opcodes.INVOKESTATIC, THREAD, "checkRepeat", "(Ljava/lang/String;I)V", false);
        } else if (COLLECTION_CAPACITY.matcher(method).matches()) {
            checkTop(REFERENCE_BYTES);
        } else if (BUFFER_CAPACITY.matcher(method).matches()) {
            checkTop(1);
        } else if (CAPACITY_FIRST.matcher(method).matches()) {
            super.visitInsn(Opcodes.SWAP);
            checkTop(REFERENCE_BYTES);
            super.visitInsn(Opcodes.SWAP);
        }
    }

    /** Checks the number of elements that is on top of the stack. */
    private void checkTop(int elementBytes) {
        super.visitInsn(Opcodes.DUP);
        super.visitIntInsn(Opcodes.BIPUSH, elementBytes);
        super.visitMethodInsn(Opcodes.INVOKESTATIC, THREAD, "checkAllocation", "(II)V", false);
    }

    private static int elementBytes(char descriptor) {
        return switch (descriptor) {
            case 'Z', 'B' -> Byte.BYTES;
            case 'C', 'S' -> Short.BYTES;
            case 'J', 'D' -> Long.BYTES;
            default -> REFERENCE_BYTES;
        };
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack + STACK_SLOTS, maxLocals);
    }
}
