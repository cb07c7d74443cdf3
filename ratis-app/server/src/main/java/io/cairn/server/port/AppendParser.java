package io.cairn.server.port;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.LogGrpc;
import io.grpc.HasByteBuffer;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * Parses a large append without copying its records, which then refer to the array of the message. That is safe because {@link InboundStream}
 * collects each large message in an array that is never reused.
 */
record AppendParser(MethodDescriptor.Marshaller<AppendRequest> copying)
        implements MethodDescriptor.Marshaller<AppendRequest> {
    /** Returns the marshaller for the requests of a method. */
    @SuppressWarnings("unchecked") // The Append method takes an AppendRequest.
    static <Q> MethodDescriptor.Marshaller<Q> orDefault(MethodDescriptor<Q, ?> method) {
        return method.getFullMethodName().equals(LogGrpc.getAppendMethod().getFullMethodName())
                ? (MethodDescriptor.Marshaller<Q>)
                        new AppendParser(LogGrpc.getAppendMethod().getRequestMarshaller())
                : method.getRequestMarshaller();
    }

    @Override
    public AppendRequest parse(InputStream message) {
        try {
            ByteBuffer bytes = message instanceof HasByteBuffer buffered && buffered.byteBufferSupported()
                    ? buffered.getByteBuffer()
                    : null;
            if (bytes == null
                    || !bytes.hasArray()
                    || bytes.remaining() <= RequestAdmission.SMALL_BYTES
                    || bytes.remaining() != message.available()) {
                return copying.parse(message);
            }
            CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
            in.enableAliasing(true);
            return AppendRequest.parseFrom(in);
        } catch (IOException e) {
            throw Status.INTERNAL.withCause(e).asRuntimeException();
        }
    }

    @Override
    public InputStream stream(AppendRequest request) {
        return copying.stream(request);
    }
}
