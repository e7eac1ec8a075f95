package io.quorumlb.node.api;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * A class loader that measures work without a clock: it loads its own copies of the project's classes, in which every method and
 * lambda counts its calls. Other tests use the ordinary copies and are not counted. One measurement at a time.
 */
public final class CallCounter extends ClassLoader {
    private static final LongAdder CALLS = new LongAdder();

    private static final CodeTransform COUNTING = new CodeTransform() {
        @Override
        public void atStart(CodeBuilder code) {
            code.invokestatic(ClassDesc.of(CallCounter.class.getName()), "count", ConstantDescs.MTD_void);
        }

        @Override
        public void accept(CodeBuilder code, CodeElement element) {
            code.with(element);
        }
    };

    CallCounter() {
        super(CallCounter.class.getClassLoader());
    }

    /** Called by the instrumented classes. */
    public static void count() {
        CALLS.increment();
    }

    /** Returns the number of calls to instrumented methods that the work makes. */
    static long measure(Runnable work) {
        long before = CALLS.sum();
        work.run();
        return CALLS.sum() - before;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("io.quorumlb.")
                || name.startsWith("io.quorumlb.proto.")
                || name.equals(CallCounter.class.getName())) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            @Nullable Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : instrument(name);
        }
    }

    private Class<?> instrument(String name) throws ClassNotFoundException {
        try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            ClassFile files = ClassFile.of();
            byte[] bytes = files.transformClass(
                    files.parse(in.readAllBytes()), ClassTransform.transformingMethodBodies(COUNTING));
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
