import org.apache.flink.api.java.ExecutionEnvironment;

/** Sums the squares below one million. */
public class FlinkJob {
  public static void main(String[] arguments) throws Exception {
    var numbers = ExecutionEnvironment.getExecutionEnvironment().generateSequence(0, 999);
    System.out.println("sum " + numbers.map(n -> n * n).reduce(Long::sum).collect());
  }
}
