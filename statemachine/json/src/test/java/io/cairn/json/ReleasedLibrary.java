package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.statemachine.Rejection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.jar.JarFile;

/** The real classes of this module in a release, from the jar that was saved for the check of the Java API. */
final class ReleasedLibrary extends ClassLoader {
    static final ReleasedLibrary V10 = new ReleasedLibrary("1.0.0");
    static final ReleasedLibrary V11 = new ReleasedLibrary("1.1.0");
    static final ReleasedLibrary V12 = new ReleasedLibrary("1.2.0");

    private ReleasedLibrary(String version) {
        super(version, ReleasedLibrary.class.getClassLoader());
    }

    /** Returns the codec that {@code JsonCodec.of} or {@code RecordCodec.of} returns in the release. */
    @SuppressWarnings("unchecked")
    <V> Codec<V> codec(String name, Class<V> type) {
        try {
            return (Codec<V>) call(loadClass("io.cairn.json." + name).getMethod("of", Class.class), null, type);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns whether a {@code RecordCodec} of any release would decode a command within this memory limit. */
    static boolean fits(Codec<?> codec, Bytes json, long heapBytesMax) throws ReflectiveOperationException {
        try {
            call(codec.getClass().getDeclaredMethod("decode", Bytes.class, long.class), codec, json, heapBytesMax);
            return true;
        } catch (Rejection tooLarge) {
            return false;
        }
    }

    private static Object call(Method method, Object target, Object... arguments) throws ReflectiveOperationException {
        method.setAccessible(true);
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw (RuntimeException) e.getCause();
        }
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("io.cairn.json.")) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded == null ? findClass(name) : loaded;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (JarFile jar = new JarFile("../../scripts/dev/test/stability/" + getName() + ".jar")) {
            var entry = jar.getEntry(name.replace('.', '/') + ".class");
            if (entry == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] code = jar.getInputStream(entry).readAllBytes();
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
