@import java.util.List
@param List<String> values
@for(String value : values)<option>${value}</option>@endfor
