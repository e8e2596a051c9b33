package contexts;

import java.util.Collections;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;

public class ReverseOrder implements ClassOrderer {
    @Override
    public void orderClasses(ClassOrdererContext context) {
        new ClassName().orderClasses(context);
        Collections.reverse(context.getClassDescriptors());
    }
}
