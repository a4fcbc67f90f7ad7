import com.ibm.mq.headers.MQHeader;
import com.ibm.mq.headers.MQRFH;
import com.ibm.mq.headers.MQRFH2;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import org.json.JSONArray;
import org.json.JSONObject;

/** The headers that precede a message's data: MQRFH2, MQDLH and the other classes of com.ibm.mq.headers. */
final class Headers {
    static String write(JSONObject request) throws Exception {
        MQHeader header = create(request);
        Values.setFields(header, request.getJSONObject("fields"));
        if (header instanceof MQRFH2 rfh2) rfh2.setFolderStrings(request.getJSONArray("folders").toList().toArray(new String[0]));
        if (header instanceof MQRFH rfh) {
            for (Object entry : request.getJSONArray("pairs")) {
                var pair = (JSONArray) entry;
                rfh.addNameValuePair(pair.getString(0), pair.getString(1));
            }
        }
        var bytes = new ByteArrayOutputStream();
        header.write(new DataOutputStream(bytes), request.getInt("encoding"), request.getInt("ccsid"));
        return Values.hex(bytes.toByteArray());
    }

    static JSONObject read(JSONObject request) throws Exception {
        MQHeader header = create(request);
        var input = new DataInputStream(new ByteArrayInputStream(Values.bytes(request.getString("data"))));
        int size = header.read(input, request.getInt("encoding"), request.getInt("ccsid"));
        var fields = new JSONObject();
        for (Object entry : header.fields()) {
            var field = (MQHeader.Field) entry;
            fields.put(field.getName(), Values.toJson(field.getValue()));
        }
        var result = new JSONObject().put("fields", fields).put("size", size);
        if (header instanceof MQRFH2 rfh2) result.put("folders", new JSONArray(rfh2.getFolderStrings()));
        return result;
    }

    private static MQHeader create(JSONObject request) throws Exception {
        return (MQHeader) Class.forName("com.ibm.mq.headers." + request.getString("name")).getConstructor().newInstance();
    }
}
