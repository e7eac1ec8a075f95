package io.quorumlb.linux.system;

import io.quorumlb.linux.Libc;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/** Delays the end of the process by a signal. It uses {@code sun.misc.Signal} by reflection, because javac warns of every direct use. */
public final class FatalSignals {
    private FatalSignals() {}

    /**
     * Runs a task when a signal arrives, and then lets that signal end the process. A service manager therefore sees the same
     * status as without the task, and no shutdown hook runs.
     *
     * @param name for example {@code USR1}; not a signal that the JVM uses
     */
    public static void runBefore(String name, Runnable task) {
        try {
            Class<?> signalType = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            Object signal = signalType.getConstructor(String.class).newInstance(name);
            int number = (int) signalType.getMethod("getNumber").invoke(signal);
            Method handle = signalType.getMethod("handle", signalType, handlerType);
            Object defaultHandler = handlerType.getField("SIG_DFL").get(null);
            InvocationHandler handler = (_, _, _) -> {
                // A second signal ends the process at once.
                handle.invoke(null, signal, defaultHandler);
                try {
                    task.run();
                } finally {
                    Libc.raise(number);
                }
                return signal;
            };
            handle.invoke(
                    null,
                    signal,
                    Proxy.newProxyInstance(FatalSignals.class.getClassLoader(), new Class<?>[] {handlerType}, handler));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot handle SIG" + name, e);
        }
    }
}
