package io.quorumlb.net;

/** Decides which steps of a probe's dialogue are secret: all but the expected texts, because a command may hold a password. */
public final class SecretSteps {
    private static final String MASK = "send " + SecretHeaders.MASK.strip();

    private SecretSteps() {}

    /** Returns true if the step's text is secret. */
    public static boolean isSecret(String step) {
        return !step.startsWith("expect ");
    }

    /** Returns the step, or the mask if it is secret. */
    public static String masked(String step) {
        return isSecret(step) ? MASK : step;
    }

    /** Returns true if the step is the mask. */
    public static boolean isMask(String step) {
        return step.strip().equals(MASK);
    }
}
